package main

import (
	"os"

	"kstate/internal/cli"
)

// commit is the Git commit that the binary was built from. packaging/dist.sh sets it at link time,
// and it is empty in other builds.
var commit string

func main() { os.Exit(cli.Main(commit)) }
