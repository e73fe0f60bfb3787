// The service that azd deploys: the backup job, and a job with which roll.sh runs synod in the silos' network and with their identity.
@description('The image that azd has pushed.')
param image string

@description('Silos in the cluster.')
@minValue(1)
@maxValue(100)
param siloCount int

@description('When backups run, as a cron expression in UTC; off to start them only by hand.')
param backupCron string

@description('The seconds after which a backup is stopped. Keep it below the time between two runs. The next run resumes it.')
@minValue(600)
param backupTimeout int

@description('The backup\'s folder in the container. A restored service needs a new one.')
@minLength(1)
param backupFolder string

@description('The blob service of the backup.')
param blobs string

@description('The table services of the acceptors, separated by blanks.')
param store string

@description('The table service of an application\'s grain state and reminders; empty without such grains.')
param grainStorage string = ''

@description('The CPUs of a silo. A backup executes the same blocks, so it gets as much memory.')
param siloCpus int

@description('The SHA-256 of the certificate on the ports for Orleans clients. Their addresses begin with it.')
param certificateHash string

@description('True to leave the backup job as it is.')
param onlyHealth bool = false

param serviceId string
param backupIdentityName string
param environmentName string
param containerAppsEnvironmentName string
param identityName string
param registryEndpoint string
param location string = resourceGroup().location

resource environment 'Microsoft.App/managedEnvironments@2024-03-01' existing = {
  name: containerAppsEnvironmentName
}

resource identity 'Microsoft.ManagedIdentity/userAssignedIdentities@2023-01-31' existing = {
  name: identityName
}

// Computed, since the silos may not exist yet.
var urls = map(range(0, siloCount), n => 'https://silo-${n}.${environment.properties.defaultDomain}')

resource health 'Microsoft.App/jobs@2025-01-01' = {
  name: 'health'
  location: location
  tags: { 'azd-env-name': environmentName, 'azd-service-name': 'jobs' }
  identity: { type: 'UserAssigned', userAssignedIdentities: { '${identity.id}': {} } }
  properties: {
    environmentId: environment.id
    workloadProfileName: 'Consumption'
    configuration: {
      triggerType: 'Manual'
      manualTriggerConfig: { parallelism: 1, replicaCompletionCount: 1 }
      // The longest SYNOD_ROLL_WAIT.
      replicaTimeout: 86400
      replicaRetryLimit: 0
      registries: [{ server: registryEndpoint, identity: identity.id }]
    }
    template: {
      containers: [
        {
          name: 'health'
          image: image
          args: ['health', '--whole', '--server', join(urls, ',')]
          resources: { cpu: json('0.25'), memory: '0.5Gi' }
        }
      ]
    }
  }
}

resource backupIdentity 'Microsoft.ManagedIdentity/userAssignedIdentities@2023-01-31' existing = {
  name: backupIdentityName
}

var oneReplica = { parallelism: 1, replicaCompletionCount: 1 }
var backupTrigger = backupCron == 'off'
  ? { triggerType: 'Manual', manualTriggerConfig: oneReplica }
  : { triggerType: 'Schedule', scheduleTriggerConfig: { ...oneReplica, cronExpression: backupCron } }
var storeArgs = flatten(map(split(store, ' '), tables => ['--store', tables]))
var grainArgs = empty(grainStorage) ? [] : ['--grain-storage', grainStorage]
var placeArgs = ['-o', 'azure://backups/${backupFolder}', '--blobs', blobs]

resource backup 'Microsoft.App/jobs@2025-01-01' = if (!onlyHealth) {
  name: 'backup'
  location: location
  tags: { 'azd-env-name': environmentName }
  identity: { type: 'UserAssigned', userAssignedIdentities: { '${backupIdentity.id}': {} } }
  properties: {
    environmentId: environment.id
    workloadProfileName: 'Consumption'
    configuration: {
      ...backupTrigger
      replicaTimeout: backupTimeout
      // The identity's endpoint may refuse a container that has just started, and maintenance may end a job at any time.
      replicaRetryLimit: 1
      registries: [{ server: registryEndpoint, identity: backupIdentity.id }]
    }
    template: {
      containers: [
        {
          name: 'backup'
          image: image
          // The signing key is in the vault, which the job cannot read.
          args: ['backup', ...storeArgs, ...grainArgs, '--service-id', serviceId, ...placeArgs, '--key-kept-elsewhere']
          env: [{ name: 'AZURE_CLIENT_ID', value: backupIdentity.properties.clientId }]
          resources: { cpu: siloCpus, memory: '${2 * siloCpus}Gi' }
        }
      ]
    }
  }
}

output SYNOD_SILO_URLS array = urls
output SYNOD_SILO_GATEWAYS array = [
  for n in range(0, siloCount): '${certificateHash}@${environment.properties.staticIp}:${30000 + n}'
]
