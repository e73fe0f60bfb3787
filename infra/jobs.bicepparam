// azd hands its environment to this file: the outputs of main.bicep, the image that it pushed, and the operator's settings.
using 'jobs.bicep'

// An unset variable keeps the value that predeploy.sh has found. An empty one means the default.
var count = readEnvironmentVariable('SYNOD_SILO_COUNT', readEnvironmentVariable('SYNOD_DEPLOYED_SILO_COUNT', ''))
var cpus = readEnvironmentVariable('SYNOD_SILO_CPUS', readEnvironmentVariable('SYNOD_DEPLOYED_SILO_CPUS', ''))
var cron = readEnvironmentVariable('SYNOD_BACKUP_CRON', readEnvironmentVariable('SYNOD_DEPLOYED_BACKUP_CRON', ''))
var timeout = readEnvironmentVariable('SYNOD_BACKUP_TIMEOUT', readEnvironmentVariable('SYNOD_DEPLOYED_BACKUP_TIMEOUT', ''))
var folder = readEnvironmentVariable('SYNOD_BACKUP_FOLDER', readEnvironmentVariable('SYNOD_DEPLOYED_BACKUP_FOLDER', ''))
var service = readEnvironmentVariable('SYNOD_SERVICE_ID', readEnvironmentVariable('SYNOD_DEPLOYED_SERVICE_ID', ''))

param image = readEnvironmentVariable('SERVICE_JOBS_IMAGE_NAME')
param siloCount = int(empty(count) ? '3' : count)
param siloCpus = int(empty(cpus) ? '1' : cpus)
// Set by roll.sh --scale.
param onlyHealth = bool(readEnvironmentVariable('SYNOD_ONLY_HEALTH', 'false'))
param backupCron = empty(cron) ? '0 * * * *' : cron
param backupTimeout = int(empty(timeout) ? '3300' : timeout)
param backupFolder = empty(folder) ? 'ledgers' : folder
param certificateHash = readEnvironmentVariable('SYNOD_CERTIFICATE_HASH', readEnvironmentVariable('SYNOD_DEPLOYED_CERTIFICATE_HASH', ''))
param backupIdentityName = readEnvironmentVariable('SYNOD_BACKUP_IDENTITY_NAME')
param blobs = readEnvironmentVariable('SYNOD_BLOBS')
param store = readEnvironmentVariable('SYNOD_STORE')
param grainStorage = readEnvironmentVariable('SYNOD_GRAIN_STORAGE', '')
param serviceId = empty(service) ? 'synod' : service
param environmentName = readEnvironmentVariable('AZURE_ENV_NAME')
param containerAppsEnvironmentName = readEnvironmentVariable('AZURE_CONTAINER_APPS_ENVIRONMENT_NAME')
param identityName = readEnvironmentVariable('SYNOD_IDENTITY_NAME')
param registryEndpoint = readEnvironmentVariable('AZURE_CONTAINER_REGISTRY_ENDPOINT')
