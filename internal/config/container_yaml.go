package config

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// This file finds Kafka containers in a Compose file, Kubernetes manifests, the output of docker
// inspect, or a fragment of any of these. It doesn't follow their schemas. Instead it walks the YAML
// tree, and takes any mapping or list with Kafka environment variables for a container.

var (
	// environmentKeys lead from a container to its variables. Any other key may be a container's name.
	environmentKeys = []string{"environment", "env", "Env", "Config"}
	// includeKeys give a container more variables from elsewhere.
	includeKeys = []string{"env_file", "envFrom", "extends"}
	// commandKeys hold a container's command line, as a string or a list of words.
	commandKeys = []string{"command", "args", "entrypoint", "Cmd", "Args", "Entrypoint"}
)

// containersInYAML returns the containers with Kafka settings that text defines. It returns nil
// and no error if text isn't valid YAML or has no such container.
func containersInYAML(text string) ([]Process, error) {
	s := yamlSearch{seen: map[*yaml.Node]bool{}}
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if err == io.EOF {
			return s.found, s.err
		}
		if err != nil {
			return nil, nil
		}
		s.visit(&document, "")
	}
}

// A yamlSearch collects the containers in one or more YAML documents.
type yamlSearch struct {
	found []Process
	err   error // set if a container takes further settings from a source that kstate can't read

	// seen holds the collections that were visited, so that aliases can't multiply the work. Each is
	// identified by its first entry, because membersOf copies the collection's own node.
	seen map[*yaml.Node]bool
}

// visit looks for variables in a node and below it. name is the best guess so far at the name of
// the enclosing container, or "".
func (s *yamlSearch) visit(n *yaml.Node, name string) {
	n = resolveAlias(n)
	if len(n.Content) == 0 || s.seen[n.Content[0]] {
		return
	}
	s.seen[n.Content[0]] = true

	variables := variablesIn(n)
	if values := settingsFromVariables(variables); values != nil {
		s.found = append(s.found, Process{Name: name, Values: values})
		s.refuseMentions(n, func(variable string) bool {
			_, isRead := variables[variable]
			return !isRead
		})
		return
	}

	if n.Kind == yaml.MappingNode {
		s.visitMapping(membersOf(n), name)
		return
	}
	for _, child := range n.Content {
		s.visit(child, name)
	}
}

// visitMapping looks for variables in the members of a mapping, which may describe a container.
func (s *yamlSearch) visitMapping(members map[string]yaml.Node, name string) {
	name = cmp.Or(members["name"].Value, members["Name"].Value, name)
	foundBefore := len(s.found)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		// In Compose, x- marks a template rather than a container.
		if strings.HasPrefix(key, "x-") {
			continue
		}
		child := members[key]
		if slices.Contains(environmentKeys, key) {
			s.visit(&child, name)
		} else {
			s.visit(&child, key)
		}
	}

	if len(s.found) > foundBefore {
		s.checkForExtraSettings(members, cmp.Or(name, "it"))
	}
}

// checkForExtraSettings sets s.err if a container has settings besides its own variables.
func (s *yamlSearch) checkForExtraSettings(members map[string]yaml.Node, container string) {
	for _, key := range includeKeys {
		if _, has := members[key]; has {
			s.err = extraSettingsError(container, key)
		}
	}

	for _, key := range commandKeys {
		// Many commands export the broker's ID or its listeners, which change no verdict.
		command := members[key]
		s.refuseMentions(resolveAlias(&command), variableAffectsAnalysis)

		commandAndWords := append([]*yaml.Node{&command}, resolveAlias(&command).Content...)
		for _, node := range commandAndWords {
			if flag := extraSettingsFlag.FindString(resolveAlias(node).Value); flag != "" {
				s.err = extraSettingsError(container, flag)
			}
		}
	}
}

// refuseMentions sets s.err if the text in n or below it names a variable for which isMissed is true.
func (s *yamlSearch) refuseMentions(n *yaml.Node, isMissed func(variable string) bool) {
	names := settingVariablesIn(n.Value)
	if i := slices.IndexFunc(names, isMissed); i >= 0 {
		s.err = unreadVariableError(n.Line, names[i])
	}

	for _, child := range n.Content {
		s.refuseMentions(child, isMissed)
	}
}

// resolveAlias returns the node that n refers to if n is an alias, and n itself otherwise.
func resolveAlias(n *yaml.Node) *yaml.Node { return cmp.Or(n.Alias, n) }

// membersOf returns the members of a mapping, including those merged in with <<. It returns nil if
// n is not a valid mapping.
func membersOf(n *yaml.Node) map[string]yaml.Node {
	if resolveAlias(n).Kind != yaml.MappingNode {
		return nil
	}
	var members map[string]yaml.Node
	if err := n.Decode(&members); err != nil {
		return nil
	}
	return members
}

// variablesIn interprets a mapping or a list as environment variables.
func variablesIn(n *yaml.Node) map[string]string {
	variables := map[string]string{}
	if n.Kind == yaml.SequenceNode {
		for _, item := range n.Content {
			name, value := variableInListItem(item)
			variables[name] = value
		}
		return variables
	}

	for name, value := range membersOf(n) {
		// A line of an env file such as "NAME=a: b" also parses as a mapping, with the key "NAME=a".
		if !strings.Contains(name, "=") {
			variables[name] = resolveAlias(&value).Value
		}
	}
	return variables
}

// variableInListItem reads "NAME=VALUE" or Kubernetes's {name: NAME, value: VALUE}. If the value
// comes from elsewhere, it returns ${NAME}, which no check accepts as valid.
func variableInListItem(item *yaml.Node) (name, value string) {
	var hasValue bool
	if members := membersOf(item); members != nil {
		var valueNode yaml.Node
		valueNode, hasValue = members["value"]
		name = members["name"].Value
		value = resolveAlias(&valueNode).Value
	} else {
		name, value, hasValue = strings.Cut(resolveAlias(item).Value, "=")
	}

	if !hasValue {
		return name, "${" + name + "}"
	}
	return name, value
}
