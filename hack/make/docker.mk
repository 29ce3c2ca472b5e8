.PHONY: docker-images

docker-images: ## Build the four images with Docker: ETCD_VERSION=3.6.16
	docker build --target operator --build-arg VERSION=$(VERSION) --tag $(OPERATOR_IMAGE) .
	docker build --target member --build-arg VERSION=$(VERSION) --build-arg ETCD_VERSION=$(ETCD_VERSION) --tag $(MEMBER_IMAGE) .
	docker build --target backup --build-arg VERSION=$(VERSION) --tag $(BACKUP_IMAGE) .
	docker build --target explorer --build-arg VERSION=$(VERSION) --tag $(EXPLORER_IMAGE) .
