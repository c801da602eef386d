package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// release is the release that this source is, or leads to. packaging/dist.sh reads this line.
const release = "0.15.0"

// commit is given to Main in the builds of packaging/dist.sh. Other builds have what the go command has recorded.
var commit string

func versionCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "version",
		Short: "Print the version and commit",
		Long:  "The commit is unknown if kstate was built outside a git clone or with -buildvcs=false.",
		RunE: handler(func(inv *invocation) error {
			if inv.has("json") {
				return writeJSON(inv.console.out, currentBuild())
			}
			_, err := fmt.Fprintln(inv.console.out, "kstate", version())
			return err
		}),
	}, jsonFlags())
}

// buildInfo identifies a kstate binary by its release, commit, Go version and platform.
type buildInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func currentBuild() buildInfo {
	b := buildInfo{release, commit, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
	if info, ok := debug.ReadBuildInfo(); ok && b.Commit == "" {
		b.Commit = recordedCommit(info.Settings)
	}
	return b
}

func version() string {
	b := currentBuild()
	return fmt.Sprintf("%s (commit %s, %s, %s)", b.Version, b.Commit, b.Go, b.Platform)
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
