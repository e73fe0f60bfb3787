// A silo: an app of exactly one replica, because a silo of Orleans is a member with an address of its own. roll.sh deploys
// this file once for each silo. It does not have the number of silos, so a change of that number restarts none.
@description('The image that azd has pushed.')
param image string

@description('The silo protocol of that image. By this tag of the app, roll.sh knows when an upgrade needs a full stop.')
param siloProtocol string

@description('Which silo.')
@minValue(0)
@maxValue(99)
param number int

@description('New in each rollout, so that a stopped silo starts even if nothing else has changed.')
param revisionSuffix string

@description('The blob service of the index; empty to keep the whole index on the replica\'s own disk.')
param indexBlobs string

@description('CPUs of each silo, with 2 GiB of memory for each. Its own disk has 4 GiB with one CPU, and 8 GiB with more.')
@minValue(1)
@maxValue(4)
param siloCpus int

@description('The seconds without a heartbeat after which other silos take over the shards of a silo: 0.1 to 5.')
param failoverAfter string = '0.5'

@description('What the names of all checkpoints begin with; empty for a name made of the store\'s id.')
param origin string

@description('The service id of Orleans, with which the key of every vote begins; fixed from the first start.')
param serviceId string

@description('The table services of the acceptors, separated by blanks.')
param store string

@description('The table service for the state of an application\'s grains; empty without such grains.')
param grainStorage string

@description('The hash of the administrator\'s key that a new service starts with; empty for none.')
param firstKey string

@description('The address at which callers reach the silos, such as that of a balancer; empty for the address of each silo.')
param publicUrl string

@description('The OpenID Connect provider whose tokens callers may send beside keys; empty for none.')
param issuer string

@description('The audience that its tokens for this service name.')
param audience string

@description('The claim that names permissions, such as roles. An issuer needs it.')
param permissionsClaim string

@description('The id of the public client as which the console signs people in; empty for none.')
param consoleClientId string

@description('The scopes that the console asks for; empty for openid.')
param consoleScope string

@description('The age of the last backup above which the status warns, such as 3h; empty for no warning.')
param warnBackupAge string

@description('How long after its last call a ledger falls asleep, such as 10m; empty for never.')
param sleepAfter string

@description('The store format above which features are refused, so that a rollback stays possible; empty for no limit.')
param maxFormat string

@description('The most memory for the state of all ledgers in a silo, in MiB; empty for half of its heap, and 0 for no limit.')
param stateLimitMib string

@description('Whether the silos refuse to create a store.')
@allowed(['true', 'false'])
param mustExist string

@description('The version of each secret as NAME/VERSION, separated by blanks: the output of secrets.bicep.')
param secretVersions string

param environmentName string
param containerAppsEnvironmentName string
param identityName string
param registryEndpoint string
param vaultName string
param location string = resourceGroup().location

var httpPort = 8080
var siloPort = 11111 + number
var gatewayPort = 30000 + number
var keyFolder = '/keys'
var indexFolder = '/index'
var keyFile = 'signing-key.pem'
var certificateFile = 'gateway-certificate.pem'
// Half of the replica's own disk. Azure evicts a replica that exceeds that disk, although df shows the host's larger one.
var cacheMib = siloCpus == 1 ? 2048 : 4096
// Not read from the vault: such a read fails only after roll.sh has validated this file and stopped the silo.
var vaultUrl = 'https://${vaultName}${az.environment().suffixes.keyvaultDns}'
var stores = split(store, ' ')
var tags = { 'azd-env-name': environmentName, siloProtocol: siloProtocol }

var application = loadYamlContent('application.yaml')
// Given an address without a version, Azure would fetch each new value on its own, and restart all silos with it.
var secretUrls = toObject(split(secretVersions, ' '), secret => split(secret, '/')[0], secret => '${vaultUrl}/secrets/${secret}')
var applicationSecrets = map(union(map(items(application.secrets), variable => toLower(variable.value)), []), name => {
  name: 'app-${name}'
  keyVaultUrl: secretUrls[name]
  identity: identity.id
})
var applicationVariables = [
  ...map(items(application.settings), variable => { name: variable.key, value: string(variable.value) })
  ...map(items(application.secrets), variable => { name: variable.key, secretRef: 'app-${toLower(variable.value)}' })
]
// Azure does not say which of two variables with one name counts.
var checkedVariables = empty(filter(applicationVariables, variable => startsWith(variable.name, 'SYNOD_')))
  ? applicationVariables
  : fail('infra/application.yaml must not name a SYNOD_ variable. Set it with azd env set.')

resource environment 'Microsoft.App/managedEnvironments@2024-03-01' existing = {
  name: containerAppsEnvironmentName
}

resource identity 'Microsoft.ManagedIdentity/userAssignedIdentities@2023-01-31' existing = {
  name: identityName
}

resource silo 'Microsoft.App/containerApps@2025-01-01' = {
  name: 'silo-${number}'
  location: location
  tags: tags
  identity: { type: 'UserAssigned', userAssignedIdentities: { '${identity.id}': {} } }
  properties: {
    environmentId: environment.id
    workloadProfileName: 'Consumption'
    configuration: {
      activeRevisionsMode: 'Single'
      registries: [{ server: registryEndpoint, identity: identity.id }]
      secrets: [
        { name: 'signing-key', keyVaultUrl: secretUrls['signing-key'], identity: identity.id }
        { name: 'gateway-certificate', keyVaultUrl: secretUrls['gateway-certificate'], identity: identity.id }
        ...applicationSecrets
      ]
      ingress: {
        // To the virtual network: the environment is internal. Ports can be external only if the app is.
        external: true
        transport: 'auto'
        targetPort: httpPort
        // On the environment's one address a port belongs to one app: so others find a silo by its ports.
        additionalPortMappings: [
          { external: true, targetPort: siloPort, exposedPort: siloPort }
          { external: true, targetPort: gatewayPort, exposedPort: gatewayPort }
        ]
      }
    }
    template: {
      revisionSuffix: revisionSuffix
      // The drain takes 30 s at most: answer what was accepted, hand over the shards, leave the list of silos.
      terminationGracePeriodSeconds: 90
      scale: { minReplicas: 1, maxReplicas: 1 }
      volumes: [
        {
          name: 'keys'
          storageType: 'Secret'
          secrets: [
            { secretRef: 'signing-key', path: keyFile }
            { secretRef: 'gateway-certificate', path: certificateFile }
          ]
        }
        { name: 'index', storageType: 'EmptyDir' }
      ]
      containers: [
        {
          name: 'silo'
          image: image
          resources: { cpu: siloCpus, memory: '${2 * siloCpus}Gi' }
          volumeMounts: [
            { volumeName: 'keys', mountPath: keyFolder }
            { volumeName: 'index', mountPath: indexFolder }
          ]
          // Every variable that the silo reads: a test compares them with its options.
          env: [
            { name: 'AZURE_CLIENT_ID', value: identity.properties.clientId }
            { name: 'SYNOD_STORE', value: store }
            { name: 'SYNOD_GRAIN_STORAGE', value: grainStorage }
            { name: 'SYNOD_MACHINES', value: '' }
            { name: 'SYNOD_MACHINE_PORT', value: '' }
            { name: 'SYNOD_KEY', value: '${keyFolder}/${keyFile}' }
            { name: 'SYNOD_DATA', value: '${indexFolder}/silo-${number}' }
            { name: 'SYNOD_INDEX_BLOBS', value: indexBlobs }
            { name: 'SYNOD_INDEX_CACHE_MIB', value: string(cacheMib) }
            { name: 'SYNOD_EXCLUSIVE_INDEX', value: 'false' }
            { name: 'SYNOD_URLS', value: 'http://0.0.0.0:${httpPort}' }
            // The ingress ends TLS, so a silo would take its own address for http.
            {
              name: 'SYNOD_PUBLIC_URL'
              value: empty(publicUrl) ? 'https://silo-${number}.${environment.properties.defaultDomain}' : publicUrl
            }
            // Silos without keys answer to addresses and to names that they know. Here the ingress sees to it: it takes https
            // only, and only for the names of the app.
            { name: 'AllowedHosts', value: '*' }
            // For the port of Orleans clients, which the ingress only forwards.
            { name: 'SYNOD_CERTIFICATE', value: '${keyFolder}/${certificateFile}' }
            { name: 'SYNOD_CERTIFICATE_KEY', value: '' }
            { name: 'SYNOD_ACCEPTORS', value: string(length(stores)) }
            { name: 'SYNOD_ORIGIN', value: origin }
            { name: 'SYNOD_SERVICE_ID', value: serviceId }
            // The store says where its silos are listed. The first of its accounts may change during a rollout.
            { name: 'SYNOD_CLUSTER', value: '' }
            { name: 'SYNOD_CLUSTER_ID', value: environmentName }
            { name: 'SYNOD_SILO_PORT', value: string(siloPort) }
            { name: 'SYNOD_GATEWAY_PORT', value: string(gatewayPort) }
            { name: 'SYNOD_ADVERTISE', value: environment.properties.staticIp }
            { name: 'SYNOD_ALONE', value: 'false' }
            { name: 'SYNOD_SILO_NAME', value: 'silo-${number}' }
            { name: 'SYNOD_FAILOVER_AFTER', value: failoverAfter }
            { name: 'SYNOD_PRIVATE_WEBHOOKS', value: 'false' }
            { name: 'SYNOD_FIRST_KEY', value: firstKey }
            { name: 'SYNOD_OPEN', value: 'false' }
            { name: 'SYNOD_ISSUER', value: issuer }
            { name: 'SYNOD_AUDIENCE', value: audience }
            { name: 'SYNOD_PERMISSIONS_CLAIM', value: permissionsClaim }
            { name: 'SYNOD_NO_CONSOLE', value: 'false' }
            { name: 'SYNOD_CONSOLE_CLIENT_ID', value: consoleClientId }
            { name: 'SYNOD_CONSOLE_SCOPE', value: consoleScope }
            { name: 'SYNOD_RATE_LIMIT', value: '10000' }
            { name: 'SYNOD_TRANSACTION_RATE', value: '' }
            { name: 'SYNOD_MAX_READERS', value: '1024' }
            { name: 'SYNOD_WITNESSES', value: '' }
            { name: 'SYNOD_STORE_FAILOVER', value: '' }
            { name: 'SYNOD_WARN_DISK_FREE', value: '10' }
            { name: 'SYNOD_WARN_BACKUP_AGE', value: warnBackupAge }
            { name: 'SYNOD_DELETION_GRACE', value: '30d' }
            { name: 'SYNOD_SLEEP_AFTER', value: sleepAfter }
            { name: 'SYNOD_MAX_FORMAT', value: maxFormat }
            { name: 'SYNOD_STATE_LIMIT_MIB', value: stateLimitMib }
            // A replica has no lasting disk to remember its store. After the first start, SYNOD_MUST_EXIST overrides this.
            { name: 'SYNOD_CREATE', value: 'true' }
            { name: 'SYNOD_MUST_EXIST', value: mustExist }
            { name: 'SYNOD_LOG', value: 'text' }
            ...checkedVariables
          ]
          probes: [
            // Until it is ready, a replica gets no connection, to none of its ports. A silo that has joined is declared dead
            // by the others when they cannot connect to it for ten seconds, and /health/ready says yes only after it has joined:
            // waiting for that, it would be dead before it is ready. So it is ready when its silo port is open, before
            // it joins. One that leaves answers 503 there while it hands over its shards, and for that others must still reach it.
            // For a balancer in front there is /health/ready.
            //
            // A replica that Azure starts beside a running one reads its shards before it opens that port, and has 12 minutes for it.
            // A longer period would keep the others from a silo that has joined.
            {
              type: 'Startup'
              tcpSocket: { port: siloPort }
              periodSeconds: 3
              failureThreshold: 240
            }
            {
              type: 'Readiness'
              tcpSocket: { port: siloPort }
              periodSeconds: 1
              failureThreshold: 5
            }
            // It answers from the start on, also while the silo reads its shards and joins.
            {
              type: 'Liveness'
              httpGet: { port: httpPort, path: '/health/live' }
              initialDelaySeconds: 60
              periodSeconds: 10
              timeoutSeconds: 5
              failureThreshold: 12
            }
          ]
        }
      ]
    }
  }
}
