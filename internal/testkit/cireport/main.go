package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
)

const usage = "usage: cireport test -stage NAME -results FILE [-show REGEXP] [-must-run REGEXP] -- go test ARGS..., or cireport summary -results FILE"

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "cireport:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	if len(args) == 0 {
		return errors.New(usage)
	}
	subcommand := args[0]

	flags := flag.NewFlagSet("cireport "+subcommand, flag.ContinueOnError)
	resultsFile := flags.String("results", "", "`file` that the results are appended to and read from")
	stage := flags.String("stage", "", "`name` of this run in the summary")
	show := flags.String("show", "", "print the log of passing tests whose name this matches")
	mustRun := flags.String("must-run", "", "fail if a test whose name this matches is skipped, or if there is none")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}

	switch {
	case subcommand == "summary" && *resultsFile != "":
		return summarize(*resultsFile, out)

	case subcommand == "test" && *resultsFile != "" && *stage != "":
		r := &runner{out: out, stage: *stage, resultsFile: *resultsFile, command: flags.Args()}
		var err error
		if r.show, err = compileOptional(*show); err != nil {
			return err
		}
		if r.mustRun, err = compileOptional(*mustRun); err != nil {
			return err
		}
		return r.runStage()
	}
	return errors.New(usage)
}

// compileOptional compiles a regular expression. It returns nil if the expression is empty.
func compileOptional(expr string) (*regexp.Regexp, error) {
	if expr == "" {
		return nil, nil
	}
	return regexp.Compile(expr)
}
