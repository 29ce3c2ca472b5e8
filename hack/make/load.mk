# The image of test/load, an etcd client that the demo and the benchmark run in pods.

LOAD_IMAGE ?= ghcr.io/quorate/load:$(VERSION)

# What the demo shows needs no backups: their image, which has the packages of three clouds, is not built for it.
demo_tars := $(images_dir)/operator.tar $(images_dir)/member.tar $(images_dir)/load.tar

.PHONY: load-image load-image-load docker-load-image demo-programs demo-own-programs demo-images-load

# The tool has most of what the others share, so it comes first. Quorate's programs take the processor that a linker leaves idle.
demo-programs: images-tool
	@$(MAKE) --no-print-directory -j2 cluster-binaries demo-own-programs

demo-own-programs:
	@GOMAXPROCS=1 nice -n 19 $(MAKE) --no-print-directory $(demo_tars:$(images_dir)/%.tar=$(images_dir)/bin/%)

demo-images-load: $(demo_tars)
	@$(QUORATE_CLUSTER) load $(demo_tars)

load-image: $(images_dir)/load.tar

load-image-load: load-image
	@$(QUORATE_CLUSTER) load $(images_dir)/load.tar

$(images_dir)/bin/load: FORCE
	$(call images_build,./test/load)

$(images_dir)/load.ref: reference = $(LOAD_IMAGE)
$(images_dir)/load.ref: FORCE
	@mkdir -p $(@D)
	@echo "$(reference)" > $(images_new)
	@$(images_replace)

docker-load-image: $(images_dir)/bin/load ## Build the demo's client image with Docker
	@printf 'FROM scratch\nCOPY load /load\nUSER 65532:65532\nENTRYPOINT ["/load"]\n' \
		| docker build --quiet --tag $(LOAD_IMAGE) --file - $(images_dir)/bin
