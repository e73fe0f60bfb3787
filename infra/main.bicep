// Everything that the silos need, but not the silos: see silos.bicep.
targetScope = 'subscription'

@description('The name of the azd environment: it tags what is made, and what is made is named after it.')
@minLength(1)
@maxLength(64)
param environmentName string

@description('The region. It needs availability zones.')
param location string

@description('Who deploys: may write the signing key into the vault.')
param principalId string

@description('Storage accounts, one for each acceptor: with three, one of them may be away.')
@allowed([1, 3])
param acceptorAccounts int = 3

@description('The numbers in the names of those accounts, such as 2,3,4 after the first was replaced; empty to count from 1.')
param acceptorNumbers string = ''

@description('Whether the vault and the accounts of the acceptors, the backup and grain state get locks. false removes no lock.')
@allowed(['true', 'false'])
param deletionLocks string = 'true'

@description('New in each provisioning, so that azd skips none.')
#disable-next-line no-unused-params
param runId string = ''

var application = loadYamlContent('application.yaml')
var hasGrains = application.hasGrains
// azd compiles this file before its first hook. With any(), a missing id is left to check-owner.sh, which says what to add.
var applicationId = string(any(application).id)
// Each resource has its own lock. One on the group would stop roll.sh from deleting silos, and Azure from trimming the deployment history.
var isLocked = deletionLocks == 'true'
var tags = { 'azd-env-name': environmentName }
var token = toLower(uniqueString(subscription().id, environmentName, location))
var numbers = empty(acceptorNumbers) ? range(1, acceptorAccounts) : map(split(acceptorNumbers, ','), text => int(trim(text)))
// The name of an account has room for four digits.
var usable = filter(union(numbers, []), number => number >= 1 && number <= 9999)
var accounts = length(numbers) == acceptorAccounts && length(usable) == acceptorAccounts
  ? map(numbers, number => 'stsynod${number}${token}')
  : fail('SYNOD_ACCEPTOR_NUMBERS needs ${acceptorAccounts} different numbers from 1 to 9999, as many as SYNOD_ACCEPTOR_ACCOUNTS.')

resource group 'Microsoft.Resources/resourceGroups@2024-03-01' = {
  name: 'rg-${environmentName}'
  location: location
  tags: { ...tags, synodApplication: applicationId }
}

module identity 'identity.bicep' = {
  scope: group
  name: 'identity'
  params: { name: 'id-${token}', location: location, tags: tags }
}

module backupIdentity 'identity.bicep' = {
  scope: group
  name: 'backup-identity'
  params: { name: 'id-backup-${token}', location: location, tags: tags }
}

module backup 'backup.bicep' = {
  scope: group
  name: 'backup'
  params: {
    name: 'stbackup${token}'
    location: location
    tags: tags
    backupPrincipalId: backupIdentity.outputs.principalId
    isLocked: isLocked
  }
}

module registry 'registry.bicep' = {
  scope: group
  name: 'registry'
  params: {
    name: 'cr${token}'
    location: location
    tags: tags
    siloPrincipalId: identity.outputs.principalId
    backupPrincipalId: backupIdentity.outputs.principalId
  }
}

module vault 'vault.bicep' = {
  scope: group
  name: 'vault'
  params: {
    name: 'kv-${token}'
    location: location
    tags: tags
    siloPrincipalId: identity.outputs.principalId
    deployerPrincipalId: principalId
    isLocked: isLocked
  }
}

module acceptors 'acceptor.bicep' = [
  for account in accounts: {
    scope: group
    name: account
    params: {
      name: account
      location: location
      tags: tags
      siloPrincipalId: identity.outputs.principalId
      backupPrincipalId: backupIdentity.outputs.principalId
      isLocked: isLocked
    }
  }
]

module grainState 'grain-state.bicep' = if (hasGrains) {
  scope: group
  name: 'grain-state'
  params: {
    name: 'stgrains${token}'
    location: location
    tags: tags
    siloPrincipalId: identity.outputs.principalId
    backupPrincipalId: backupIdentity.outputs.principalId
    isLocked: isLocked
  }
}

module logs 'logs.bicep' = {
  scope: group
  name: 'logs'
  params: { name: 'log-${token}', location: location, tags: tags }
}

module network 'network.bicep' = {
  scope: group
  name: 'network'
  params: { name: 'vnet-${token}', location: location, tags: tags }
}

module environment 'environment.bicep' = {
  scope: group
  name: 'environment'
  params: {
    name: 'cae-${token}'
    location: location
    tags: tags
    logsName: logs.outputs.name
    subnetId: network.outputs.subnetId
  }
}

module names 'names.bicep' = {
  scope: group
  name: 'names'
  params: {
    domain: environment.outputs.domain
    address: environment.outputs.address
    networkId: network.outputs.networkId
    tags: tags
  }
}

module indexBlobs 'index-blobs.bicep' = {
  scope: group
  name: 'index-blobs'
  params: { name: 'stblobs${token}', location: location, tags: tags, siloPrincipalId: identity.outputs.principalId }
}

// azd keeps these in its environment: it pushes to the registry, signing-key.sh fills the vault, and roll.sh hands
// the rest to the silos.
output AZURE_RESOURCE_GROUP string = group.name
output AZURE_CONTAINER_REGISTRY_ENDPOINT string = registry.outputs.endpoint
output AZURE_CONTAINER_APPS_ENVIRONMENT_NAME string = environment.outputs.name
output AZURE_KEY_VAULT_NAME string = vault.outputs.name
output SYNOD_IDENTITY_NAME string = identity.outputs.name
output SYNOD_BACKUP_IDENTITY_NAME string = backupIdentity.outputs.name
output SYNOD_BLOBS string = backup.outputs.endpoint
output SYNOD_GRAIN_STORAGE string = hasGrains ? grainState!.outputs.endpoint : ''
output SYNOD_INDEX_BLOBS string = indexBlobs.outputs.endpoint
output SYNOD_STORE string = join(
  map(accounts, account => 'https://${account}.table.${az.environment().suffixes.storage}'),
  ' '
)
