// azd hands its environment to this file: the outputs of main.bicep, the image that it pushed, and the operator's settings.
using 'jobs.bicep'

param image = readEnvironmentVariable('SERVICE_JOBS_IMAGE_NAME')
param siloCount = int(readEnvironmentVariable('SYNOD_SILO_COUNT', '3'))
param siloCpus = int(readEnvironmentVariable('SYNOD_SILO_CPUS', '1'))
// Set by roll.sh --scale.
param onlyHealth = bool(readEnvironmentVariable('SYNOD_ONLY_HEALTH', 'false'))
param backupCron = readEnvironmentVariable('SYNOD_BACKUP_CRON', '0 * * * *')
param backupTimeout = int(readEnvironmentVariable('SYNOD_BACKUP_TIMEOUT', '3300'))
param backupFolder = readEnvironmentVariable('SYNOD_BACKUP_FOLDER', 'ledgers')
param backupIdentityName = readEnvironmentVariable('SYNOD_BACKUP_IDENTITY_NAME')
param blobs = readEnvironmentVariable('SYNOD_BLOBS')
param store = readEnvironmentVariable('SYNOD_STORE')
param serviceId = readEnvironmentVariable('SYNOD_SERVICE_ID', 'synod')
param environmentName = readEnvironmentVariable('AZURE_ENV_NAME')
param containerAppsEnvironmentName = readEnvironmentVariable('AZURE_CONTAINER_APPS_ENVIRONMENT_NAME')
param identityName = readEnvironmentVariable('SYNOD_IDENTITY_NAME')
param registryEndpoint = readEnvironmentVariable('AZURE_CONTAINER_REGISTRY_ENDPOINT')
