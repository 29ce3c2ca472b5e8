# Every sample at once, to check them: apply the one that you need by name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- etcdcluster.yaml
- single-member.yaml
- plaintext.yaml
- production.yaml
- cert-manager.yaml
- own-certificates.yaml
- user.yaml
- backup.yaml
- backup-s3.yaml
- backup-schedule.yaml
- restore.yaml
- restore-in-place.yaml
- disaster-recovery.yaml
- explorer.yaml
- outside.yaml
