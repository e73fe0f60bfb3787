// A job that empties the directory of one stopped silo on the share. roll.sh deploys it for each use, since a job that is
// started with other arguments cannot mount a volume.
param number int
param image string
param indexStorage string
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

resource clear 'Microsoft.App/jobs@2025-01-01' = {
  name: 'clear-index'
  location: location
  identity: { type: 'UserAssigned', userAssignedIdentities: { '${identity.id}': {} } }
  properties: {
    environmentId: environment.id
    workloadProfileName: 'Consumption'
    configuration: {
      triggerType: 'Manual'
      manualTriggerConfig: { parallelism: 1, replicaCompletionCount: 1 }
      replicaTimeout: 3600
      replicaRetryLimit: 0
      registries: [{ server: registryEndpoint, identity: identity.id }]
    }
    template: {
      volumes: [{ name: 'index', storageType: 'NfsAzureFile', storageName: indexStorage }]
      containers: [
        {
          name: 'clear-index'
          image: image
          // The lock is that of --exclusive-index, so the job fails while the silo runs.
          command: ['sh', '-c', '[ ! -d "$0" ] || flock -w 120 "$0/owner.lock" find "$0" -mindepth 1 ! -name owner.lock -delete']
          args: ['/index/silo-${number}']
          resources: { cpu: json('0.25'), memory: '0.5Gi' }
          volumeMounts: [{ volumeName: 'index', mountPath: '/index' }]
        }
      ]
    }
  }
}
