#!/usr/bin/env bash
# Generates this package from api/grpc. Requires protoc.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")"
plugins=$(mktemp -d)
trap 'rm -rf "$plugins"' EXIT
GOBIN=$plugins go install google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12
GOBIN=$plugins go install google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2

package=holdfast.io/holdfast/internal/rpc
options="module=$package,Mholdfast/v1/coordinator.proto=$package;rpc,Mholdfast/v1/workers.proto=$package;rpc"
PATH=$plugins:$PATH protoc --proto_path ../../../../api/grpc/src/main/protobuf \
    "--go_out=$options:." "--go-grpc_out=$options:." holdfast/v1/coordinator.proto holdfast/v1/workers.proto
