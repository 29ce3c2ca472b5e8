// Package adopt implements `kubectl quorate adopt-backups`, which puts backups from before a disaster under retention.
package adopt
