# Stand-ins for images from registries. images.sh builds the targets, and gives them their upstream names.

# shim.sh mounts /standin/go. With make's compiler flags, the build finds its packages in the machine's cache.
FROM standin/debian AS golang
ARG GCFLAGS
ENV GOCACHE=/standin/go/cache GOMODCACHE=/standin/go/modules GOPROXY=off GOTOOLCHAIN=local
COPY --chmod=755 <<EOF /usr/local/bin/go
#!/bin/sh
GOFLAGS="\$GOFLAGS $GCFLAGS" exec /standin/go/root/bin/go "\$@"
EOF

FROM standin/debian AS trees
WORKDIR /distroless
RUN cp --parents /etc/ssl/certs/ca-certificates.crt . && mkdir -m 1777 tmp && install -d -o 65532 -g 65532 -m 700 home/nonroot && \
    echo nonroot:x:65532:65532::/home/nonroot:/sbin/nologin >etc/passwd
WORKDIR /busybox
RUN set -- /bin/busybox /usr/sbin/conntrack /usr/sbin/iptables /usr/sbin/ip6tables /usr/sbin/ip*tables-save /usr/sbin/ip*tables-restore \
      /usr/lib/*/xtables/* /lib/*/libresolv.so.2 /lib/*/libpthread.so.0 /lib/*/libdl.so.2 && \
    cp --parents "$@" $(ldd "$@" | grep -oP '/\S+(?= \()' | sort -u) . && \
    for applet in sh sleep mkdir rm; do ln -s busybox bin/$applet; done

FROM scratch AS distroless
COPY --from=trees /distroless /
USER 65532
WORKDIR /home/nonroot

# The base of Kubernetes' own pods: a shell, libc, and the tools of kube-proxy.
FROM scratch AS busybox
COPY --from=trees /busybox /

FROM busybox AS program
ARG PROGRAM
COPY --from=programs bin/$PROGRAM /usr/local/bin/

FROM busybox AS pause
ENTRYPOINT ["sleep", "inf"]

FROM busybox AS etcd
COPY --from=standin/debian /usr/bin/etcd /bin/

FROM busybox AS coredns
COPY --from=programs bin/coredns /bin/
ENTRYPOINT ["coredns"]

FROM busybox AS storage-provisioner
COPY --from=programs bin/kubectl /bin/
COPY node/storage-provisioner.sh /storage-provisioner

# A node for both kind and minikube.
FROM standin/debian AS node
ARG KUBERNETES_VERSION
COPY --from=programs bin/kubeadm bin/kubelet bin/kubectl bin/crictl /usr/bin/
COPY --from=archives . /kind/images/
COPY --from=programs local-path-storage.yaml /kind/manifests/default-storage.yaml
COPY node/default-cni.yaml /kind/manifests/
COPY node/containerd.toml /etc/containerd/config.toml
COPY node/*.service /usr/lib/systemd/system/
COPY node/entrypoint.sh /usr/local/bin/entrypoint
RUN <<'EOF'
set -e
mkdir -p /etc/cni/net.d /etc/kubernetes/manifests
echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' >/etc/crictl.yaml
systemctl enable containerd kubelet ssh
# These units would change the machine's kernel, or the container's /tmp.
systemctl mask systemd-sysctl systemd-binfmt systemd-modules-load systemd-pstore systemd-random-seed systemd-logind systemd-journald-audit.socket \
  proc-sys-fs-binfmt_misc.automount sys-kernel-debug.mount sys-kernel-tracing.mount sys-kernel-config.mount tmp.mount getty.target timers.target etcd
printf '[Journal]\nReadKMsg=no\nAudit=\n' >/etc/systemd/journald.conf
truncate --size 0 /etc/tmpfiles.d/tmp.conf /etc/machine-id

# kind reads the version from a file, and calls its default StorageClass "standard".
printf "v$KUBERNETES_VERSION" >/kind/version
sed -i 's|^  name: local-path$|  name: standard\n  annotations: {storageclass.kubernetes.io/is-default-class: "true"}|; s|/opt/|/var/|' \
  /kind/manifests/default-storage.yaml

# minikube logs in by SSH as "docker", and copies no programs that it finds in place.
useradd --create-home --gid docker --shell /bin/bash --password '*' docker
install -d -o docker /home/docker/.ssh
printf 'docker ALL=(ALL) NOPASSWD:ALL\nDefaults !fqdn\n' >/etc/sudoers.d/docker
sed -i -E '/pam_(limits|loginuid|nologin)/d' /etc/pam.d/sudo /etc/pam.d/sshd
mkdir -p /var/lib/minikube/binaries/v$KUBERNETES_VERSION
ln -s /usr/bin/kube* /var/lib/minikube/binaries/v$KUBERNETES_VERSION
EOF
ENV container=docker
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["/usr/local/bin/entrypoint"]
