// The storage account of the index, which is derived from the votes. It is not an acceptor's, so that reads cannot throttle votes.
param name string
param location string
param tags object
param siloPrincipalId string

var blobDataContributor = subscriptionResourceId(
  'Microsoft.Authorization/roleDefinitions',
  'ba92f5b4-2d11-453d-a403-e96b0029c9fe'
)

resource account 'Microsoft.Storage/storageAccounts@2023-05-01' = {
  name: name
  location: location
  tags: tags
  kind: 'StorageV2'
  sku: { name: 'Standard_ZRS' }
  properties: {
    allowSharedKeyAccess: false
    allowBlobPublicAccess: false
    minimumTlsVersion: 'TLS1_2'
    supportsHttpsTrafficOnly: true
  }
}

resource blobs 'Microsoft.Storage/storageAccounts/blobServices@2023-05-01' = {
  parent: account
  name: 'default'
  // Versions and soft-deleted blobs would keep the hashes of erased metadata.
  properties: {
    isVersioningEnabled: false
    deleteRetentionPolicy: { enabled: false }
    containerDeleteRetentionPolicy: { enabled: false }
  }
}

resource write 'Microsoft.Authorization/roleAssignments@2022-04-01' = {
  scope: account
  name: guid(account.id, siloPrincipalId, blobDataContributor)
  properties: { principalId: siloPrincipalId, principalType: 'ServicePrincipal', roleDefinitionId: blobDataContributor }
}

output endpoint string = 'https://${account.name}.blob.${environment().suffixes.storage}'
