# A stand-in for Bitnami's chart for etcd 12.0.20, written from its behavior. It has the same names, labels, ports, Secret, PVCs, probes and hook.
#
# It does not use Bitnami's image, which is not available to the tests, or its scripts. A test creates the users instead, and the
# tests' client is the hook. JWTs are signed with HS256 and not with an RSA key.
apiVersion: v2
name: etcd
version: 0.1.0
