package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// release is the release that this source is, or leads to. packaging/dist.sh reads this line.
const release = "0.5.0"

// commit is set by packaging/dist.sh. Other builds have what the go command has recorded.
var commit string

func versionCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "version",
		Short: "Print the release and the commit",
		Long:  "The commit is unknown if kstate was built outside a git clone, or with -buildvcs=false.",
		RunE: running(func(inv *invocation) error {
			_, err := fmt.Fprintln(inv.console.out, "kstate", version())
			return err
		}),
	})
}

// version is the release, the commit, and what it was built with and for.
func version() string {
	from := commit
	if info, ok := debug.ReadBuildInfo(); ok && from == "" {
		from = recordedCommit(info.Settings)
	}
	return fmt.Sprintf("%s (commit %s, %s, %s/%s)", release, from, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// recordedCommit ends in -dirty if the clone had changes, as git describe says it.
func recordedCommit(settings []debug.BuildSetting) string {
	const digits = 12
	revision, dirty := "unknown", ""
	for _, s := range settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value[:min(digits, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	return revision + dirty
}
