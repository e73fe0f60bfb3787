// The storage account of the state and the reminders of an application's grains. It is no acceptor's, so it stays when those are replaced.
param name string
param location string
param tags object
param siloPrincipalId string
param backupPrincipalId string
param isLocked bool

var tableDataContributor = subscriptionResourceId(
  'Microsoft.Authorization/roleDefinitions',
  '0a9a7e1f-b9d0-4cc4-a60d-0319b160aaa3'
)
var tableDataReader = subscriptionResourceId('Microsoft.Authorization/roleDefinitions', '76199698-9eea-4c19-bc75-cec21354c6b6')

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

resource lock 'Microsoft.Authorization/locks@2020-05-01' = if (isLocked) {
  scope: account
  name: 'synod-protect'
  properties: { level: 'CanNotDelete', notes: 'This account holds the state and the reminders of grains.' }
}

resource write 'Microsoft.Authorization/roleAssignments@2022-04-01' = {
  scope: account
  name: guid(account.id, siloPrincipalId, tableDataContributor)
  properties: {
    principalId: siloPrincipalId
    principalType: 'ServicePrincipal'
    roleDefinitionId: tableDataContributor
  }
}

resource read 'Microsoft.Authorization/roleAssignments@2022-04-01' = {
  scope: account
  name: guid(account.id, backupPrincipalId, tableDataReader)
  properties: { principalId: backupPrincipalId, principalType: 'ServicePrincipal', roleDefinitionId: tableDataReader }
}

output endpoint string = 'https://${account.name}.table.${environment().suffixes.storage}'
