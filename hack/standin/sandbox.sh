#!/usr/bin/env bash
# The first process in the namespaces that run.sh creates: enters the Debian tree, starts Docker, and runs the command.
#
#   sandbox.sh CACHE COMMAND [ARGUMENT...]
set -euo pipefail

[[ $$ == 1 ]] || { echo "sandbox.sh is not in namespaces of its own. Use run.sh" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd) cache=$1 directory=$PWD
shift

bind() { mkdir -p "$2" && mount --bind "$1" "$2"; }

mount --bind "$cache/root" "$cache/root"
goroot=$(go env GOROOT)
cd "$cache/root"
rm -rf root tmp && mkdir root && mkdir -m 1777 tmp
bind "$directory" ".$directory"
bind "$here" standin/scripts
bind "$cache/programs" standin/programs
bind "$goroot" standin/go/root
bind "$(go env GOCACHE)" standin/go/cache
bind "$(go env GOMODCACHE)" standin/go/modules
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs sys/fs/cgroup
findmnt --list --noheadings --types cgroup,cgroup2 --output fstype,fs-options,target | grep ' /sys/fs/cgroup/' | while read -r type options target; do
  mkdir ".$target" && mount -t "$type" -o "$options" cgroup ".$target"
done
# Privileged containers get the devices of this /dev, which has neither the machine's disks nor its consoles.
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty,kmsg,fd,stdin,stdout,stderr} dev/
mkdir -p dev/{pts,shm} lib/modules run/shims
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
for program in docker kind minikube runc; do ln -s /standin/scripts/shim.sh run/shims/$program; done
echo 'nameserver 127.0.0.1' >etc/resolv.conf
echo "127.0.0.1 localhost $HOSTNAME" >etc/hosts

pivot_root . mnt
export PATH=/run/shims:/standin/programs/bin:/standin/go/root/bin:/usr/sbin:/usr/bin HOME=/root LC_ALL=C.UTF-8
export GOROOT=/standin/go/root GOCACHE=/standin/go/cache GOMODCACHE=/standin/go/modules GOPROXY=off
unset TMPDIR KUBECONFIG "${!DOCKER_@}" "${!MINIKUBE_@}" "${!XDG_@}" {http,https}_proxy {HTTP,HTTPS}_PROXY
umount --lazy /mnt
mount --make-rshared /
ip link set lo up
sysctl -qw net.ipv4.icmp_ratelimit=0 # DNS queries for outside names are refused at once
cd "$directory"

# By default, all containers together would get the CPU share of one process, and starve on a busy machine.
cpu=$(dirname /sys/fs/cgroup/*/cpu.shares)/$CGROUP
mkdir "$cpu" && echo 4096 >"$cpu/cpu.shares"

dockerd --cgroup-parent="/$CGROUP" --default-cgroupns-mode=private --default-ulimit "nofile=$(ulimit -Hn)" &>/var/log/dockerd.log &
dockerd=$!
trap 'kill $dockerd && wait $dockerd' EXIT
timeout 120 sh -c 'until docker version; do sleep 1; done' &>/dev/null || { tail /var/log/dockerd.log >&2 && exit 1; }

# Remove the leftovers of earlier runs, except for tagged images and the newest build steps.
{
  docker ps --all --quiet | xargs --no-run-if-empty docker rm --force
  docker volume prune --all --force
  docker network prune --force
  docker image prune --force
  docker builder prune --force --keep-storage 4GB
} >/dev/null
/standin/scripts/images.sh
"$@"
