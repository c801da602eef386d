package config

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// containersInYAML reads a Compose file, manifests of Kubernetes, the output of docker inspect, or a part
// of one. It is nil for any other text.
func containersInYAML(text string) ([]Process, error) {
	s := yamlSearch{seen: map[*yaml.Node]bool{}}
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); err == io.EOF {
			return s.found, s.err
		} else if err != nil {
			return nil, nil
		}
		s.visit(&document, "")
	}
}

type yamlSearch struct {
	found []Process
	err   error
	seen  map[*yaml.Node]bool // collections by their first entry, so that aliases can't multiply the work
}

// visit looks for variables in a node, and below it. name is that of the container, as far as it is known.
func (s *yamlSearch) visit(n *yaml.Node, name string) {
	if n = resolveAlias(n); len(n.Content) == 0 || s.seen[n.Content[0]] {
		return
	}
	s.seen[n.Content[0]] = true
	if values := settingsOf(variablesIn(n)); values != nil {
		s.found = append(s.found, Process{Name: name, Values: values})
		return
	}
	if n.Kind != yaml.MappingNode {
		for _, child := range n.Content {
			s.visit(child, name)
		}
		return
	}
	members, before := membersOf(n), len(s.found)
	name = cmp.Or(members["name"].Value, members["Name"].Value, name)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		switch child := members[key]; {
		case strings.HasPrefix(key, "x-"): // a template of Compose
		case slices.Contains([]string{"environment", "env", "Env", "Config"}, key):
			s.visit(&child, name)
		default:
			s.visit(&child, key)
		}
	}
	if len(s.found) == before {
		return
	}
	for _, key := range []string{"env_file", "envFrom", "extends"} {
		if _, has := members[key]; has {
			s.err = otherSourceError(cmp.Or(name, "it"), key)
		}
	}
	for _, key := range []string{"command", "args", "entrypoint", "Cmd", "Args", "Entrypoint"} {
		command := members[key]
		for _, word := range append([]*yaml.Node{&command}, resolveAlias(&command).Content...) {
			if flag := otherSource.FindString(resolveAlias(word).Value); flag != "" {
				s.err = otherSourceError(cmp.Or(name, "it"), flag)
			}
		}
	}
}

func resolveAlias(n *yaml.Node) *yaml.Node { return cmp.Or(n.Alias, n) }

// membersOf includes those that << merges. It is nil for what is no valid mapping.
func membersOf(n *yaml.Node) (members map[string]yaml.Node) {
	if resolveAlias(n).Kind != yaml.MappingNode || n.Decode(&members) != nil {
		return nil
	}
	return members
}

// variablesIn reads a mapping, a list of NAME=VALUE, or a list of names with values. A value that comes
// from elsewhere becomes ${NAME}, which no check takes for valid.
func variablesIn(n *yaml.Node) map[string]string {
	variables := map[string]string{}
	for name, value := range membersOf(n) {
		if !strings.Contains(name, "=") { // as in an env file with ": " in a value
			variables[name] = resolveAlias(&value).Value
		}
	}
	if n.Kind != yaml.SequenceNode {
		return variables
	}
	for _, item := range n.Content {
		name, value, given := strings.Cut(resolveAlias(item).Value, "=")
		if members := membersOf(item); members != nil {
			node, has := members["value"]
			name, value, given = members["name"].Value, resolveAlias(&node).Value, has
		}
		if !given {
			value = "${" + name + "}"
		}
		variables[name] = value
	}
	return variables
}
