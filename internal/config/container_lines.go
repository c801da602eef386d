package config

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

// This file reads a container's Kafka variables, such as KAFKA_BROKER_ID=1, from text that has no
// structure: an env file, a script, a Dockerfile or a docker run command.

var (
	// wholeLineAssignment matches a whole line that sets one variable, and captures its name and value:
	//
	//	KAFKA_BROKER_ID=1                 an env file
	//	export KAFKA_BROKER_ID="1" # one  a script
	//	ENV KAFKA_BROKER_ID 1             a Dockerfile
	//	KAFKA_BROKER_ID:  1               kubectl describe
	wholeLineAssignment = regexp.MustCompile(`^(?:export\s+|declare -x |ENV\s+|-\s+)?(KAFKA_\w+)(?:\s*[=:]\s*|\s+)(".*"|'.*'|.*?)(?:\s+#.*|\s+\\)?$`)
	// inlineAssignment captures the same anywhere in a line, as in docker run -e KAFKA_BROKER_ID=1.
	inlineAssignment = regexp.MustCompile(`\b(KAFKA_\w+)=("[^"]*"|'[^']*'|[^\s"']*)`)
	// extraSettingsFlag finds the flags of docker run and kafka-server-start.sh that give more
	// settings.
	extraSettingsFlag = regexp.MustCompile(`--(?:env-file|override)\b`)
	// spacedAssignment captures the variable in PowerShell's $env:KAFKA_BROKER_ID = "1".
	spacedAssignment = regexp.MustCompile(`((?i:\$env:)\w+)\s*=\s*`)
	// trailingComment matches a comment after a value. One with a quote may be the end of the value itself.
	trailingComment = regexp.MustCompile(`\s#[^"']*$`)
)

// containerInLines reads the variables of a single container from text that is not structured,
// such as an env file or a script. It returns nil if no variable stands for a setting.
func containerInLines(text string) ([]Process, error) {
	const noBreakSpace = "\u00a0"

	variables := map[string]string{}
	firstExtraFlag := ""
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(strings.ReplaceAll(line, noBreakSpace, " "))
		if strings.HasPrefix(line, "#") {
			continue
		}
		if firstExtraFlag == "" {
			firstExtraFlag = extraSettingsFlag.FindString(line)
		}

		line = trailingComment.ReplaceAllString(line, "")
		line = spacedAssignment.ReplaceAllString(line, "$1=")
		assignments := assignmentsIn(line)
		for _, name := range settingVariablesIn(line) {
			if !slices.ContainsFunc(assignments, func(a assignment) bool { return a.name == name }) {
				return nil, unreadVariableError(i+1, name)
			}
		}

		for _, a := range assignments {
			// A second, different broker ID means a second container.
			isID := strings.HasSuffix(a.name, "_BROKER_ID") || strings.HasSuffix(a.name, "_NODE_ID")
			if earlier, repeated := variables[a.name]; repeated && isID && earlier != a.value {
				return nil, errors.New("it has the variables of several containers, and kstate cannot tell them apart")
			}
			variables[a.name] = a.value
		}
	}

	values := settingsFromVariables(variables)
	if values == nil {
		return nil, nil
	}
	if firstExtraFlag != "" {
		return nil, extraSettingsError("it", firstExtraFlag)
	}
	return []Process{{Values: values}}, nil
}

// An assignment is an environment variable with its unquoted value.
type assignment struct {
	name, value string
}

// assignmentsIn returns the Kafka variables that a line sets.
func assignmentsIn(line string) []assignment {
	// A value may contain unquoted spaces if its variable has the line to itself.
	matches := inlineAssignment.FindAllStringSubmatch(line, -1)
	if wholeLine := wholeLineAssignment.FindStringSubmatch(line); wholeLine != nil && len(matches) <= 1 {
		matches = [][]string{wholeLine}
	}

	var assignments []assignment
	for _, match := range matches {
		name := match[1]
		before, _, _ := strings.Cut(line, name)
		assignments = append(assignments, assignment{name: name, value: variableValue(before, match[2])})
	}
	return assignments
}

var (
	// shellPrefix matches the text before a variable's name if a shell or a Dockerfile sets it.
	shellPrefix = regexp.MustCompile(`^(?:export|declare|ENV)\s|(?:^|\s)(?:-e\s*|--env[\s=]+)$`)

	// These match a backslash that a shell removes, and capture the character that it protects.
	escapeInQuotes   = regexp.MustCompile("\\\\([\"\\\\$`])")
	escapeInBareWord = regexp.MustCompile(`\\(.)`)
)

// variableValue returns what a variable holds if it is written after the given text. It removes the
// quotes and backslashes that a shell would. The output of env has no such escapes.
func variableValue(before, written string) string {
	last := len(written) - 1
	isEnclosed := last > 0 && written[0] == written[last]

	switch {
	case isEnclosed && written[0] == '\'':
		return written[1:last]
	case isEnclosed && written[0] == '"':
		return escapeInQuotes.ReplaceAllString(written[1:last], "$1")
	case strings.HasSuffix(before, "'"): // as in -e 'NAME=VALUE'
		return written
	case strings.HasSuffix(before, `"`):
		return escapeInQuotes.ReplaceAllString(written, "$1")
	case shellPrefix.MatchString(before):
		return escapeInBareWord.ReplaceAllString(written, "$1")
	}
	return written
}
