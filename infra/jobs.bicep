// The service that azd deploys: a job that asks the silos for their health, from inside their network. roll.sh starts it.
@description('The image that azd has pushed.')
param image string

@description('Silos in the cluster.')
@minValue(1)
@maxValue(100)
param siloCount int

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

output SYNOD_SILO_URLS array = urls
output SYNOD_SILO_GATEWAYS array = [for n in range(0, siloCount): '${environment.properties.staticIp}:${30000 + n}']
