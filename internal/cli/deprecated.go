package cli

import (
	"cmp"

	"github.com/spf13/pflag"
)

// formerFlags are names that flags had in an earlier release. They work, but no help shows them.
var formerFlags = map[string]string{"mend": "fix"}

// currentFlagName is kstate's name of a flag today.
func currentFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(cmp.Or(formerFlags[name], kafkaFlags[name], name))
}
