package main

import (
	"os"

	"kstate/internal/cli"
)

// commit is set by packaging/dist.sh.
var commit string

func main() { os.Exit(cli.Main(commit)) }
