// The image of the silos: azd builds it here, and the silos pull it.
param name string
param location string
param tags object
param siloPrincipalId string
param backupPrincipalId string

var acrPull = subscriptionResourceId('Microsoft.Authorization/roleDefinitions', '7f951dda-4ed3-4680-a7ca-43fe172d538d')
// Container Registry Repository Reader. Azure will move all registries to permissions by repository, which ignore AcrPull.
var repositoryReader = subscriptionResourceId('Microsoft.Authorization/roleDefinitions', 'b93aa761-3e63-49ed-ac28-beffa264f7ac')

resource registry 'Microsoft.ContainerRegistry/registries@2023-07-01' = {
  name: name
  location: location
  tags: tags
  sku: { name: 'Basic' }
  properties: { adminUserEnabled: false }
}

resource pull 'Microsoft.Authorization/roleAssignments@2022-04-01' = [
  for principalId in [siloPrincipalId, backupPrincipalId]: {
    scope: registry
    name: guid(registry.id, principalId, acrPull)
    properties: { principalId: principalId, principalType: 'ServicePrincipal', roleDefinitionId: acrPull }
  }
]

resource read 'Microsoft.Authorization/roleAssignments@2022-04-01' = [
  for principalId in [siloPrincipalId, backupPrincipalId]: {
    scope: registry
    name: guid(registry.id, principalId, repositoryReader)
    properties: { principalId: principalId, principalType: 'ServicePrincipal', roleDefinitionId: repositoryReader }
  }
]

output endpoint string = registry.properties.loginServer
