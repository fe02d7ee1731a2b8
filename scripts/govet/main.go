// Govet runs the analyzers of "go vet" on source code. "go vet" itself first compiles every dependency, which takes minutes without a
// build cache.
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"
	"golang.org/x/tools/go/analysis/suite/vet"
)

func main() {
	multichecker.Main(vet.Suite...)
}
