// Package plugintest provides a fake session and assertions for the plugin's unit tests.
package plugintest
