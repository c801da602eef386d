package cli

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/config/contexts"
)

func contextFlag(usage string) flags {
	return withCompletion(stringFlag("context", "NAME", usage), completeContexts)
}

func completeContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	_, all, _ := readContexts() // then there are no names
	return all.Names(), cobra.ShellCompDirectiveNoFileComp
}

func readContexts() (contexts.File, contexts.Set, error) {
	file, err := contexts.DefaultFile()
	if err != nil {
		return file, nil, err
	}
	all, err := file.Read()
	return file, all, err
}

// contextInUse describes the saved context (a named cluster) that a command is using. It doesn't
// include the context's connection flags.
type contextInUse struct {
	name      string
	clusterID string
	readOnly  bool
	connect   string // see contexts.Context
}

// loadContext reads a context, and checks its flags.
func loadContext(name string) (contextInUse, flagLayer, error) {
	file, all, err := readContexts()
	if err != nil {
		return contextInUse{}, nil, err
	}
	c, err := all.Get(name)
	if err != nil {
		return contextInUse{}, nil, err
	}
	saved, err := storableFlags(c.Flags, file.Resolve)
	if err != nil {
		return contextInUse{}, nil, fmt.Errorf("%s: context %s: %w", file, name, err)
	}
	return contextInUse{name, c.ClusterID, c.ReadOnly, c.Connect}, saved, nil
}

func (inv *invocation) useContext(c contextInUse) {
	if inv.context = c; c.readOnly {
		inv.readOnlyContext = c.name
	}
}

// storableFlags checks that these are connection flags with an address and without a password. It makes their
// paths absolute with resolve.
func storableFlags(given flagLayer, resolve func(path string) string) (flagLayer, error) {
	known, out := connectionFlags(), flagLayer{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		at := slices.IndexFunc(known, func(f *pflag.Flag) bool { return f.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("%q is not a connection flag; kstate help context save lists them", name)
		}
		if _, err := parseFlagValues(known[at], given[name]); err != nil {
			return nil, fmt.Errorf("--%s %w", name, err)
		}
		for _, text := range given[name] {
			text, err := storableValue(known[at], text, resolve)
			if err != nil {
				return nil, fmt.Errorf("--%s: %w", name, err)
			}
			out[name] = append(out[name], text)
		}
	}
	if out["zookeeper"] == nil {
		return nil, errors.New("--zookeeper is missing")
	}
	return out, nil
}

func storableValue(f *pflag.Flag, text string, resolve func(string) string) (string, error) {
	switch v := f.Value.(*flagValue); {
	case f.Name == "zookeeper-digest":
		path, inFile := strings.CutPrefix(text, "@")
		if !inFile {
			return "", errors.New("contexts don't store passwords. Put USER:PASSWORD in a file and pass @FILE")
		}
		return "@" + resolve(path), nil
	case slices.Contains(clusterNamingFlags, f.Name) && !v.isPath && strings.ContainsAny(text, "@="):
		return "", errors.New("contexts don't store passwords, and this is more than an address")
	case v.isPath && text == "-":
		return "", errors.New("a context needs a file, not standard input")
	case v.isPath && !slices.Contains(v.nonPathWords, text):
		return resolve(text), nil
	}
	return text, nil
}

// absolutePath resolves a path from the command line.
func absolutePath(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

func (inv *invocation) readOnly() bool { return inv.readOnlyByEnv || inv.readOnlyContext != "" }

// noClusterIDWarning says which guard a context lacks.
func noClusterIDWarning(name string) string {
	return fmt.Sprintf("context %s does not know its cluster's id, so it would not notice another cluster at its address. To learn it: kstate context test %[1]s", name)
}

// checkWritable refuses early and in plain words what the gates of the connections would refuse later. It warns if
// a context can't guard the write.
func (inv *invocation) checkWritable() error {
	switch {
	case inv.readOnlyByEnv:
		return fmt.Errorf("nothing was written: %s is set. Unset it to let kstate %s write", envVarName("read-only"), commandName(inv.command))
	case inv.readOnlyContext == "":
		if inv.context.name != "" && inv.context.clusterID == "" {
			inv.notify(noClusterIDWarning(inv.context.name))
		}
		return nil
	case inv.context.name == "":
		return fmt.Errorf("nothing was written: %s is %s, which is read-only. If this is another cluster, add --context %s", envVarName("context"), inv.readOnlyContext, contexts.None)
	case inv.command.Flags().Lookup("dry-run") != nil:
		return fmt.Errorf("nothing was written: context %s is read-only. --dry-run shows the plan", inv.readOnlyContext)
	}
	return fmt.Errorf("context %s is read-only, and kstate %s writes. To watch the cluster: kstate observe --context %[1]s", inv.readOnlyContext, commandName(inv.command))
}
