// azd hands its environment to this file: the outputs of main.bicep, the image that it pushed, and the operator's settings.
using 'jobs.bicep'

param image = readEnvironmentVariable('SERVICE_JOBS_IMAGE_NAME')
param siloCount = int(readEnvironmentVariable('SYNOD_SILO_COUNT', '3'))
param environmentName = readEnvironmentVariable('AZURE_ENV_NAME')
param containerAppsEnvironmentName = readEnvironmentVariable('AZURE_CONTAINER_APPS_ENVIRONMENT_NAME')
param identityName = readEnvironmentVariable('SYNOD_IDENTITY_NAME')
param registryEndpoint = readEnvironmentVariable('AZURE_CONTAINER_REGISTRY_ENDPOINT')
