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
	for _, system := range os.Args[1:] {
		if err := check(system); err != nil {
			log.Fatalf("%s: %v", system, err)
		}
		fmt.Println(system + ": ok")
	}
}

func check(system string) error {
	loaded, err := packages.Load(&packages.Config{
		Mode:       packages.LoadAllSyntax, // with less, the go command would compile the dependencies
		Tests:      true,
		Env:        append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0"),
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
