// Package monitoring tests the alerts in config/monitoring. promtool checks when each alert fires, and a real
// Prometheus confirms that it does. Both come from the Debian package prometheus, which `make prometheus` installs.
package monitoring
