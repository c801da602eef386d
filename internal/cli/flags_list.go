package cli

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
