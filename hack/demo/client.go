package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"
)

const (
	keyPrefix = "quorate/demo/"
	writerPod = clusterName + "-audit"
)

// auditResult is the result of `load audit`: see test/load/audit.go.
type auditResult struct {
	Acknowledged, Lost int
	LongestPause       time.Duration
}

// startWriter returns when the first write has been acknowledged.
func (d *demo) startWriter(ctx context.Context) error {
	if err := d.startClient(ctx, writerPod, "audit", keyPrefix); err != nil {
		return err
	}
	return poll(ctx, "the first write", func() (bool, error) {
		log, _ := d.kubectl.run(ctx, "logs", writerPod) // fails until the container runs
		if _, err := d.clientSucceeded(ctx, writerPod); err != nil || log == "" {
			return false, err
		}
		printIndented(log)
		return true, nil
	})
}

// verifyWrites stops the writer, which then reads its keys back.
func (d *demo) verifyWrites(ctx context.Context) error {
	if err := d.runClient(ctx, "put", keyPrefix+"stop", "true"); err != nil {
		return err
	}
	log, err := d.finishClient(ctx, writerPod)
	if err != nil {
		return err
	}
	d.audit, err = parseAudit(log)
	return err
}

// parseAudit reads the last line of the writer's log. Lost writes are an error.
func parseAudit(log string) (auditResult, error) {
	var result auditResult
	if err := json.Unmarshal([]byte(log[strings.LastIndexByte(log, '\n')+1:]), &result); err != nil || result.Acknowledged == 0 {
		return result, fmt.Errorf("the client reported no acknowledged writes: %s", log)
	}
	if result.Lost > 0 {
		return result, fmt.Errorf("%d of %d acknowledged writes are lost. Unless you deleted keys meanwhile, this is a bug: please report it",
			result.Lost, result.Acknowledged)
	}
	return result, nil
}

// runClient runs one command of test/load in a pod.
func (d *demo) runClient(ctx context.Context, args ...string) error {
	_, err := d.readClient(ctx, args...)
	return err
}

// readClient is runClient, and returns the command's output.
func (d *demo) readClient(ctx context.Context, args ...string) (string, error) {
	pod := clusterName + "-" + args[0]
	if err := d.startClient(ctx, pod, args...); err != nil {
		return "", err
	}
	return d.finishClient(ctx, pod)
}

// startClient starts test/load as an application would run: with the client Secret, through the client Service.
func (d *demo) startClient(ctx context.Context, pod string, args ...string) error {
	endpoint := fmt.Sprintf("--endpoints=https://%s.%s.svc:2379", d.cluster.Status.ServiceName, d.cluster.Metadata.Namespace)
	manifest, err := clientPodManifest(pod, os.Getenv("LOAD_IMAGE"), append([]string{endpoint}, args...))
	if err != nil {
		return err
	}
	// An interrupted run may have left the pod.
	if _, err := d.kubectl.run(ctx, "delete", "pod", pod, "--ignore-not-found"); err != nil {
		return err
	}
	_, err = d.kubectl.runWithInput(ctx, manifest, "create", "--validate=false", "-f", "-")
	return err
}

// finishClient waits until a client has succeeded, deletes its pod, and returns its log. A failed pod stays for inspection.
func (d *demo) finishClient(ctx context.Context, pod string) (string, error) {
	if err := poll(ctx, "the pod "+pod, func() (bool, error) { return d.clientSucceeded(ctx, pod) }); err != nil {
		return "", err
	}
	log, err := d.kubectl.run(ctx, "logs", pod)
	if err != nil {
		return "", err
	}
	_, err = d.kubectl.run(ctx, "delete", "pod", pod, "--wait=false")
	return log, err
}

// clientSucceeded returns an error if the pod has failed or cannot start.
func (d *demo) clientSucceeded(ctx context.Context, pod string) (bool, error) {
	phase, err := d.kubectl.run(ctx, "get", "pod", pod, "-o", "jsonpath={.status.phase}")
	switch phase {
	case "Pending":
		return false, d.checkImages(ctx, "--field-selector=metadata.name="+pod)
	case "Failed":
		log, _ := d.kubectl.run(ctx, "logs", pod, "--tail=1")
		return false, fmt.Errorf("the pod %s has failed: %s", pod, log)
	}
	return phase == "Succeeded", err
}

type object = map[string]any

// clientPodManifest returns the JSON of a pod that satisfies the restricted Pod Security level.
func clientPodManifest(pod, image string, args []string) (string, error) {
	manifest, err := json.Marshal(object{
		"apiVersion": "v1",
		"kind":       "Pod",
		"metadata":   object{"name": pod, "labels": object{"app.kubernetes.io/name": "quorate-demo"}},
		"spec": object{
			"restartPolicy":                "Never",
			"automountServiceAccountToken": false,
			"securityContext": object{
				"runAsNonRoot": true, "runAsUser": 65532,
				"seccompProfile": object{"type": "RuntimeDefault"},
			},
			"containers": []object{{
				"name": "client", "image": image, "imagePullPolicy": "IfNotPresent", "args": args,
				"resources": object{"requests": object{"cpu": "50m"}},
				"securityContext": object{
					"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
					"capabilities": object{"drop": []string{"ALL"}},
				},
				"volumeMounts": []object{{"name": "tls", "mountPath": "/tls", "readOnly": true}},
			}},
			"volumes": []object{{"name": "tls", "secret": object{"secretName": clusterName + "-client-tls"}}},
		},
	})
	return string(manifest), err
}
