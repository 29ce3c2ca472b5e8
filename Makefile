# Quorate's commands. `make` alone lists them. Each group has its file in hack/make.

# macOS has GNU make 3.81, which ignores .SHELLFLAGS.
SHELL := /usr/bin/env bash -euo pipefail
MAKEFLAGS += --no-print-directory
.DEFAULT_GOAL := help

# A file may use the variables of the files before it as prerequisites.
include $(patsubst %,hack/make/%.mk,go tools images cluster docker docs lint stages test e2e release)

.PHONY: help
help: ## List the targets
	@awk 'BEGIN { FS = ":.*## " } /^[a-z][a-z0-9-]*:.*## / { printf "  %-20s %s\n", $$1, $$2 }' $(MAKEFILE_LIST) | sort
