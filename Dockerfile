FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
# A composite program starts faster, but its build may outlast the 20 minutes that azd allows.
ARG COMPOSITE=false
# SQLite stays beside the program. So nothing is unpacked at a start, and the file system may be read-only.
RUN dotnet publish src/Synod.Cli -c Release --use-current-runtime -p:PublishProfile=SingleFile -p:RunAnalyzers=false \
    -p:IncludeNativeLibrariesForSelfExtract=false -p:PublishReadyToRunComposite=$COMPOSITE -o /publish

FROM mcr.microsoft.com/dotnet/runtime-deps:10.0
WORKDIR /app
COPY --from=build /publish/synod /publish/libe_sqlite3.so /publish/THIRD-PARTY-NOTICES.txt /source/infra/entrypoint.sh ./
# COPY keeps the modes of the clone, whose umask may let only the owner read.
RUN chmod 644 entrypoint.sh THIRD-PARTY-NOTICES.txt \
    && ln -s /app/synod /usr/local/bin/synod && install -d -o "$APP_UID" -g "$APP_UID" /app/data

# The rest is the same in Synod's image and in an application's.
# The program says itself where it listens: the base image's variable would only make it warn that it is overridden.
# SYNOD_SERVER is for the health check, and for commands that are typed in the container.
ENV ASPNETCORE_HTTP_PORTS= \
    SYNOD_URLS=http://0.0.0.0:8080 \
    SYNOD_SERVER=http://127.0.0.1:8080
# There is no VOLUME: the next container would not get an anonymous one. Synod creates no store unless one is mounted at /app/data.
EXPOSE 8080 5081 11111 30000
USER $APP_UID
HEALTHCHECK --interval=10s --timeout=8s --start-period=10m CMD ["synod", "health"]
# Not sh, which drops variables with dots in their names, such as Logging__LogLevel__Synod.Grains.
ENTRYPOINT ["bash", "/app/entrypoint.sh"]
