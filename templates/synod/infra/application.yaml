# The application's own part of the deployment. The other files in this folder are Synod's: replace them when you upgrade Synod.

# The silos run grains of the application, whose state gets a storage account of its own.
hasGrains: true

# Environment variables of the silos, such as Logging__LogLevel__Default or OTEL_EXPORTER_OTLP_ENDPOINT.
settings:
  # The ingress ends TLS, so redirects need the scheme that it forwards.
  ASPNETCORE_FORWARDEDHEADERS_ENABLED: 'true'

# Environment variables from the environment's key vault, each with the name of its secret. For example:
#   Login__ClientSecret: login-client-secret
# Set that secret before you deploy:
#   az keyvault secret set --vault-name "$(azd env get-value AZURE_KEY_VAULT_NAME)" --name login-client-secret --file FILE
secrets: {}
