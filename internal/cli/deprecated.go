package cli

import (
	"cmp"

	"github.com/spf13/pflag"
)

// formerFlags maps the names that flags had in earlier releases to their current names. The old
// names still work, but the help doesn't show them.
var formerFlags = map[string]string{"mend": "fix"}

// currentFlagName translates a former name or one of Kafka's into kstate's current name for a flag.
// Other names are returned unchanged.
func currentFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(cmp.Or(formerFlags[name], kafkaFlags[name], name))
}
