// Package rpc contains the code that is generated from the coordinator's protobuf files.
package rpc

//go:generate ./generate.sh
