package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/zkwatch"
)

// A connection flag's origin is the variable, saved context or file that supplied its value. This
// file names the origins in an error, because the operator can't see them on the command line.

// withOrigins adds a note to err about the connection flags that weren't on the command line, and
// about what to change. Otherwise the operator might not know that a variable or context was used.
func (inv *invocation) withOrigins(err error) error {
	if err == nil || hasType[*notedError](err) {
		return err
	}
	if hasType[*zkwatch.WrongClusterError](err) {
		note := fmt.Sprintf("context %s is for another cluster: check the address, or save it again with --replace", inv.savedContext.name)
		return &notedError{error: err, note: note}
	}

	var notes []string
	if origins := inv.describeOrigins(); origins != "" {
		notes = append(notes, "with "+origins)
	}
	if hasType[*zkwatch.LoginError](err) && inv.hasJAAS() {
		notes = append(notes, "most clusters can be read without authentication: --jaas "+noJAAS)
	}
	if len(notes) == 0 {
		return err
	}
	return &notedError{error: err, note: strings.Join(notes, "; ")}
}

// describeOrigins lists the flags from other sources than the command line, as in "--jaas from
// KSTATE_JAAS; --properties, --zookeeper from context prod". It returns "" if there are none.
func (inv *invocation) describeOrigins() string {
	flagsByOrigin := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(inv.flagOrigins)) {
		// An address from --properties is no surprise, because that is what the flag is for.
		fromProperties := name == zookeeperFlag.Name() && inv.addressInSettings
		hasValue := len(inv.flagValues[name]) > 0
		if hasValue && !fromProperties {
			origin := inv.flagOrigins[name]
			flagsByOrigin[origin] = append(flagsByOrigin[origin], "--"+name)
		}
	}

	var parts []string
	for _, origin := range slices.Sorted(maps.Keys(flagsByOrigin)) {
		parts = append(parts, strings.Join(flagsByOrigin[origin], ", ")+" from "+origin)
	}
	return strings.Join(parts, "; ")
}
