#!/bin/sh
# container.sh ROOT PROGRAM HOSTNAME USER [SOURCE TARGET ro|rw]... -- COMMAND...
# Runs a command in a file system that is laid out like the image's. It needs namespaces of its own for mounts and for the host name.
set -eu
root=$1 program=$2 user=$4
hostname "$3"
shift 4

bind() {
  if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$(dirname "$root$2")" && touch "$root$2"; fi
  mount --bind -o "$3" "$1" "$root$2"
}

mount -t tmpfs -o mode=755 image "$root"
for folder in /usr /bin /lib /lib64 /proc /dev /etc/ssl "${DOTNET_ROOT-}"; do
  if [ -d "$folder" ]; then bind "$folder" "$folder" ro; fi
done
bind "$program" /program ro
bind "$(dirname "$0")/../../../infra/entrypoint.sh" /app/entrypoint.sh ro
echo 'hosts: files' >"$root/etc/nsswitch.conf"
mkdir -p "$root/home/app"
while [ "$1" != -- ]; do
  bind "$1" "$2" "$3"
  shift 3
done
shift
mount -o remount,ro "$root"
exec chroot --userspec "$user:$user" --groups "$user" "$root" env -C /app HOME=/home/app PATH=/program:/usr/bin:/bin "$@"
