package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// release is the version of this source, or of the next release if it is between two.
// packaging/dist.sh reads this line.
const release = "0.18.0"

// commit is the commit that packaging/dist.sh passes to Main. It is empty in other builds, which
// rely on the go command's record instead.
var commit string

func versionCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "version",
		Short: "Print the version and commit",
		Long:  "The commit is unknown if kstate was built outside a git clone or with -buildvcs=false.",
		RunE:  handler(runVersion),
	}, jsonFlags)
}

func runVersion(inv *invocation) error {
	if inv.has(jsonFlag) {
		return writeJSON(inv.console.out, currentBuild())
	}
	_, err := fmt.Fprintln(inv.console.out, "kstate", version())
	return err
}

// buildInfo identifies a kstate binary by its release, commit, Go version and platform.
type buildInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func currentBuild() buildInfo {
	b := buildInfo{
		Version:  release,
		Commit:   commit,
		Go:       runtime.Version(),
		Platform: runtime.GOOS + "/" + runtime.GOARCH,
	}
	if info, ok := debug.ReadBuildInfo(); ok && b.Commit == "" {
		b.Commit = recordedCommit(info.Settings)
	}
	return b
}

// version describes this binary in one line.
func version() string {
	b := currentBuild()
	return fmt.Sprintf("%s (commit %s, %s, %s)", b.Version, b.Commit, b.Go, b.Platform)
}

// recordedCommit returns the abbreviated commit that the go command has recorded, or "unknown". Like
// git describe, it appends -dirty if the clone had uncommitted changes.
func recordedCommit(settings []debug.BuildSetting) string {
	const hashDigits = 12

	revision := "unknown"
	suffix := ""
	for _, s := range settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value[:min(hashDigits, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			suffix = "-dirty"
		}
	}
	return revision + suffix
}
