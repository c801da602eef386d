package cli

import (
	"cmp"
	"slices"
)

// flags is a list of flags, such as those that several commands share.
type flags []anyFlag

// A flagGroup is one flag or a list of them, so that both can be combined in the same way.
type flagGroup interface{ list() flags }

func (l flags) list() flags          { return l }
func (f *flagHandle[T]) list() flags { return flags{f} }

func joinFlags(groups ...flagGroup) (all flags) {
	for _, group := range groups {
		all = append(all, group.list()...)
	}
	return all
}

// find returns the flag with the given name, or nil.
func (l flags) find(name string) anyFlag {
	for _, f := range l {
		if f.Name() == name {
			return f
		}
	}
	return nil
}

// contains reports whether the list has f or a variant of it.
func (l flags) contains(f anyFlag) bool { return l.find(f.Name()) != nil }

// without returns a copy of the list that lacks the unwanted flags.
func (l flags) without(unwanted ...anyFlag) flags {
	return slices.DeleteFunc(slices.Clone(l), flags(unwanted).contains)
}

// withVariants returns a copy of the list in which each variant takes the place of its flag.
func (l flags) withVariants(variants ...anyFlag) (adapted flags) {
	for _, f := range l {
		adapted = append(adapted, cmp.Or(flags(variants).find(f.Name()), f))
	}
	return adapted
}
