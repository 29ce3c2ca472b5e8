// Package catalog implements `kubectl quorate backups`, which lists the backups in a store through a Job.
package catalog
