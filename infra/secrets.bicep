// Looks up the current version of each secret that the silos use, and creates nothing. roll.sh deploys it before it stops a silo.
// Unlike 'az keyvault secret show', it reads no value, and needs neither a role in the vault nor a second token in a pipeline.
param vaultName string

var application = loadYamlContent('application.yaml')
var names = union(['signing-key', 'gateway-certificate'], map(items(application.secrets), variable => toLower(variable.value)))

resource vault 'Microsoft.KeyVault/vaults@2026-02-01' existing = {
  name: vaultName
}

resource secrets 'Microsoft.KeyVault/vaults/secrets@2026-02-01' existing = [
  for name in names: {
    parent: vault
    name: name
  }
]

output versions array = [for (name, i) in names: '${name}/${last(split(secrets[i].properties.secretUriWithVersion, '/'))}']
