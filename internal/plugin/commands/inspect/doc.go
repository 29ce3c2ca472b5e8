// Package inspect implements the read-only commands status, logs and report.
package inspect
