package contexts

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A Context holds the saved connection settings for one cluster.
type Context struct {
	ClusterID string            `json:"cluster_id,omitempty"` // empty until kstate has seen it
	ReadOnly  bool              `json:"read_only"`
	Flags     map[string]Values `json:"flags"` // by name, without dashes

	// Connect is the value that zookeeper.connect had in the context's properties file when the
	// context was saved. It lets kstate detect that the file has changed.
	Connect string `json:"zookeeper_connect,omitempty"`
}

// Values holds one flag's values as they would appear on a command line. A boolean flag has the
// value "true" or "false".
type Values []string

// A Set maps names to contexts.
type Set map[string]Context

// None is the name that stands for no context.
const None = "none"

// validName matches names such as "prod-eu.1": a letter or digit, followed by letters, digits, dots,
// dashes and underscores. Names appear in suggested commands as they are, so they must need no quotes.
var validName = regexp.MustCompile(`^[\pL\pN][\pL\pN._-]*$`)

// longestName is checked separately, because validName would take milliseconds to compile with it.
const longestName = 40

// CheckName returns an error if name is not a valid context name.
func CheckName(name string) error {
	switch {
	case name == None:
		return fmt.Errorf("a context cannot be called %s: --context %[1]s means no context", None)
	case !validName.MatchString(name) || utf8.RuneCountInString(name) > longestName:
		return fmt.Errorf("%q is not a name for a context: use up to %d letters, digits, dots, dashes and underscores, and begin with a letter or digit", name, longestName)
	}
	return nil
}

// Names returns the context names in sorted order.
func (s Set) Names() []string { return slices.Sorted(maps.Keys(s)) }

// Get returns the named context. If it doesn't exist, the error lists the available contexts.
func (s Set) Get(name string) (Context, error) {
	c, ok := s[name]
	switch {
	case ok:
		return c, nil
	case len(s) == 0:
		return c, fmt.Errorf("there is no context %q, and no other: kstate context save makes one", name)
	}
	return c, fmt.Errorf("there is no context %q; choose one of %s", name, strings.Join(s.Names(), ", "))
}
