//go:build tools

package main

import (
	"fmt"
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: typecheck GOOS...")
	}
	for _, goos := range os.Args[1:] {
		if err := check(goos); err != nil {
			log.Fatalf("%s: %v", goos, err)
		}
		fmt.Println(goos + ": ok")
	}
}

// check type-checks all packages and their tests for one operating system, and prints any errors.
func check(goos string) error {
	loaded, err := packages.Load(&packages.Config{
		Mode:       packages.LoadAllSyntax, // with less, the go command would compile the dependencies
		Tests:      true,
		Env:        append(os.Environ(), "GOOS="+goos, "CGO_ENABLED=0"),
		BuildFlags: []string{"-tags=real"},
	}, "./...")
	if err != nil {
		return err
	}
	if n := packages.PrintErrors(loaded); n > 0 || len(loaded) == 0 {
		return fmt.Errorf("%d errors in %d packages", n, len(loaded))
	}
	return nil
}
