# Images built with Docker, and the tests on kind and minikube. These recipes must work with the make 3.81 and bash 3.2 of macOS.

.PHONY: docker-check docker-images test-kind test-minikube

docker_problem = $(shell \
	if ! command -v docker >/dev/null; then echo "Docker is missing. See https://docs.docker.com/get-docker to install it"; \
	elif ! docker buildx version >/dev/null 2>&1; then echo "Docker's buildx plugin is missing. See https://docs.docker.com/go/buildx to install it"; \
	elif ! docker version >/dev/null 2>&1; then echo "The Docker daemon does not answer. Start it, or run 'docker version' for details"; fi)
docker_fail = $(if $(1),$(error $(1)))
docker_build = docker buildx build --load --build-arg VERSION=$(VERSION)

docker-check:
	@: $(call docker_fail,$(docker_problem))

docker-images: docker-check ## Build the four images with Docker and buildx, without Go: ETCD_VERSION=3.6
	$(docker_build) --target operator --tag $(OPERATOR_IMAGE) .
	$(docker_build) --target member --build-arg ETCD_VERSION=$(ETCD_VERSION) --tag $(MEMBER_IMAGE) .
	$(docker_build) --target backup --tag $(BACKUP_IMAGE) .
	$(docker_build) --target explorer --tag $(EXPLORER_IMAGE) .

# The tests use the machine's Docker if it can pull the Dockerfile's base image, and otherwise the stand-ins of hack/standin.
docker_standin = $(shell docker pull --quiet "golang:$$(sed -n 's/^ARG GO_VERSION=//p' Dockerfile)" >/dev/null 2>&1 || echo hack/standin/run.sh)
docker_test = $(docker_standin) go test -count=1 -timeout 90m -v

test-kind: ## Test the Dockerfile, the demo and the README's commands on kind
	$(docker_test) $(call tests,kind)

test-minikube: ## Test the Dockerfile, the demo and the README's commands on minikube
	$(docker_test) $(call tests,minikube)
