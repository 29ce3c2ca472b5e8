# One file, four images:
#   docker build --target operator .
#   docker build --target member --build-arg ETCD_VERSION=3.7.5 .
#   docker build --target backup .
#   docker build --target explorer .
# `make docker-images` builds all; `make images` builds the same without Docker.
ARG GO_VERSION=1.27

FROM --platform=$BUILDPLATFORM golang:${GO_VERSION} AS source
WORKDIR /src
COPY go.mod go.sum ./
# The api module is built from the sources below: its release may not be out yet.
RUN go mod edit -droprequire=github.com/quorate/quorate/api && go mod download
COPY go.mod go.work ./
COPY api/ api/
COPY cmd/ cmd/
COPY config/crd/ config/crd/
COPY controllers/ controllers/
COPY internal/ internal/
# BuildKit fills these in only where they have no default.
ARG TARGETOS
ARG TARGETARCH
ARG VERSION=v0.0.0-dev
ENV CGO_ENABLED=0 GOOS=${TARGETOS} GOARCH=${TARGETARCH} GOFLAGS="-buildvcs=false -tags=disable_grpc_modules"
ENV LDFLAGS="-s -w -X github.com/quorate/quorate/internal/lib/version.Version=${VERSION}"

# The four builds share Go's build cache, so that a package is compiled once.
FROM source AS build-operator
RUN --mount=type=cache,target=/root/.cache/go-build go build -trimpath -ldflags "${LDFLAGS}" -o /out/operator ./cmd/operator

FROM source AS build-backup
RUN --mount=type=cache,target=/root/.cache/go-build go build -trimpath -ldflags "${LDFLAGS}" -o /out/backup ./cmd/backup

FROM source AS build-explorer
RUN --mount=type=cache,target=/root/.cache/go-build go build -trimpath -ldflags "${LDFLAGS}" -o /out/explorer ./cmd/explorer

# Any etcd release of a line that hack/etcd has a go.mod for, or of the root's.
FROM source AS build-member
COPY hack/etcd/ hack/etcd/
ARG ETCD_VERSION=3.7.5
RUN --mount=type=cache,target=/root/.cache/go-build hack/etcd/build.sh "${ETCD_VERSION}" /out/member -trimpath -ldflags "${LDFLAGS}"

# Static, without a shell, and with the public certificate authorities, which stores in the cloud need.
# Releases (hack/make/release.mk) and hack/standin read the name from this line.
FROM gcr.io/distroless/static-debian13:nonroot AS base
# The user is numeric: runAsNonRoot cannot check a name.
USER 65532:65532

FROM base AS operator
COPY --from=build-operator /out/operator /operator
ENTRYPOINT ["/operator"]

FROM base AS member
COPY --from=build-member /out/member /member
ENTRYPOINT ["/member"]

FROM base AS backup
COPY --from=build-backup /out/backup /backup
ENTRYPOINT ["/backup"]

FROM base AS explorer
COPY --from=build-explorer /out/explorer /explorer
ENTRYPOINT ["/explorer"]
