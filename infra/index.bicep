// An NFS share for the indexes, with a directory for each silo. It has only data that is derived from the votes.
param name string
param location string
param tags object
param networkName string
param subnetPrefix string
param containerAppsEnvironmentName string

@minValue(100)
@maxValue(102400)
param sizeGib int

var files = 'file.${az.environment().suffixes.storage}'

resource account 'Microsoft.Storage/storageAccounts@2023-05-01' = {
  name: name
  location: location
  tags: tags
  kind: 'FileStorage'
  sku: { name: 'Premium_ZRS' }
  properties: {
    // The mount is neither authenticated nor encrypted, so only the virtual network may reach it.
    publicNetworkAccess: 'Disabled'
    supportsHttpsTrafficOnly: false
    minimumTlsVersion: 'TLS1_2'
  }

  resource service 'fileServices' = {
    name: 'default'

    resource share 'shares' = {
      name: 'index'
      properties: { enabledProtocols: 'NFS', rootSquash: 'NoRootSquash', shareQuota: sizeGib }
    }
  }
}

resource network 'Microsoft.Network/virtualNetworks@2024-01-01' existing = {
  name: networkName

  // The silos' subnet is delegated, and takes no endpoint.
  @onlyIfNotExists()
  resource subnet 'subnets' = {
    name: 'index'
    properties: { addressPrefix: subnetPrefix }
  }
}

resource zone 'Microsoft.Network/privateDnsZones@2020-06-01' = {
  name: 'privatelink.${files}'
  location: 'global'
  tags: tags

  resource link 'virtualNetworkLinks' = {
    name: 'network'
    location: 'global'
    properties: { registrationEnabled: false, virtualNetwork: { id: network.id } }
  }
}

resource endpoint 'Microsoft.Network/privateEndpoints@2024-01-01' = {
  name: 'pe-${name}'
  location: location
  tags: tags
  properties: {
    subnet: { id: network::subnet.id }
    privateLinkServiceConnections: [{ name: 'file', properties: { privateLinkServiceId: account.id, groupIds: ['file'] } }]
  }

  resource names 'privateDnsZoneGroups' = {
    name: 'default'
    properties: { privateDnsZoneConfigs: [{ name: 'file', properties: { privateDnsZoneId: zone.id } }] }
  }
}

resource environment 'Microsoft.App/managedEnvironments@2025-01-01' existing = {
  name: containerAppsEnvironmentName

  resource storage 'storages' = {
    name: 'index'
    properties: {
      nfsAzureFile: {
        server: '${account.name}.${files}'
        shareName: '/${account.name}/${account::service::share.name}'
        accessMode: 'ReadWrite'
      }
    }
  }
}

output storageName string = environment::storage.name
