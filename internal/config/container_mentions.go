package config

import (
	"fmt"
	"regexp"
)

// There are more ways to set a variable than kstate can read, and a setting that it misses would take its default.
// So the readers of a container's file must account for every variable that the text names. This file finds them.

// mentionedVariable matches a Kafka variable wherever it stands. It captures the text before the name if that
// makes it a reference or part of a path, the name, and the shell's operator that assigns a default.
var mentionedVariable = regexp.MustCompile(`(\$[{(]?|/)?(?:\b|-e)(KAFKA_\w+)(:?=)?`)

// settingVariablesIn returns the variables in text that stand for a setting and may be set there.
func settingVariablesIn(text string) (names []string) {
	for _, match := range mentionedVariable.FindAllStringSubmatch(text, -1) {
		before, name, operator := match[1], match[2], match[3]
		isOnlyUsed := before != "" && operator == ""
		if !isOnlyUsed && settingOfVariable(name) != nil {
			names = append(names, name)
		}
	}
	return names
}

// settingOfVariable returns the setting that a variable stands for, without a value, or nil.
func settingOfVariable(name string) map[string]string {
	return settingsFromVariables(map[string]string{name: ""})
}

// variableAffectsAnalysis reports whether a variable stands for a setting on which a verdict can depend.
func variableAffectsAnalysis(name string) bool {
	for setting := range settingOfVariable(name) {
		if affectsAnalysis(setting) {
			return true
		}
	}
	return false
}

func unreadVariableError(line int, name string) error {
	return fmt.Errorf("line %d names %s, but kstate cannot read its value", line, name)
}
