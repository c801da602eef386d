package config

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/kafka/security"
	"kstate/internal/util/userfile"
)

// providerReference matches ${provider:key} and ${provider:path:key}, as in
// ${file:/etc/kafka/secrets:password}, and captures the three parts. A path may have a drive letter.
// Kafka: ConfigTransformer.
var providerReference = regexp.MustCompile(`\$\{([^}:]*):(?:([^}]*):)?([^}:]*)\}`)

// providers maps each config provider class that kstate emulates to its implementation. The names
// omit the Java package, because Strimzi has classes of the same names in a package of its own.
var providers = map[string]func(path, key string) (string, error){
	"FileConfigProvider":      fromProperties,
	"DirectoryConfigProvider": fromDirectory,
	"EnvVarConfigProvider":    fromEnvironment,
}

// resolve replaces the provider references in text with their values, using the providers that a
// file's settings declare. If any reference fails, it returns text unchanged with the first error.
// Kafka: AbstractConfig.resolveConfigVariables.
func resolve(text string, settings map[string]string) (string, error) {
	var firstErr error
	resolved := providerReference.ReplaceAllStringFunc(text, func(reference string) string {
		value, err := resolveReference(reference, settings)
		if firstErr == nil {
			firstErr = err
		}
		return value
	})
	if firstErr != nil {
		return text, firstErr
	}
	return resolved, nil
}

// resolveReference returns the value of one match of providerReference.
func resolveReference(reference string, settings map[string]string) (string, error) {
	match := providerReference.FindStringSubmatch(reference)
	name, path, key := match[1], match[2], match[3]

	class := providerClass(name, settings)
	if class == "" {
		// Text that only looks like a reference may be part of a password, so it is left alone.
		// Only the conventional names indicate that a declaration was forgotten.
		if name != "file" && name != "env" {
			return reference, nil
		}
		return "", fmt.Errorf("it refers to the provider %s, which needs config.providers=%[1]s and config.providers.%[1]s.class", name)
	}

	simpleName := class[strings.LastIndex(class, ".")+1:]
	provider, supported := providers[simpleName]
	if !supported {
		return "", fmt.Errorf("the provider %s is not supported. In a copy of the file, take the value from a FileConfigProvider, a DirectoryConfigProvider or an EnvVarConfigProvider", security.Excerpt(class))
	}
	return provider(path, key)
}

// providerClass returns the class of the named provider, or "" if the settings don't declare it.
func providerClass(name string, settings map[string]string) string {
	declared := strings.Fields(strings.ReplaceAll(settings["config.providers"], ",", " "))
	if !slices.Contains(declared, name) {
		return ""
	}
	return strings.TrimSpace(settings["config.providers."+name+".class"])
}

func fromProperties(path, key string) (string, error) {
	text, err := userfile.ReadFile(path)
	var values map[string]string
	if err == nil {
		values, err = ReadProperties(strings.NewReader(text))
	}
	if err != nil {
		return "", fmt.Errorf("its value is in %s, which cannot be read: %w", path, err)
	}

	value, found := values[key]
	if !found {
		return "", fmt.Errorf("its value is %s in %s, which has no such key", key, path)
	}
	return value, nil
}

func fromDirectory(path, key string) (string, error) {
	name := filepath.Join(path, key)
	text, err := userfile.ReadFile(name)
	if err != nil {
		return "", fmt.Errorf("its value is in %s, which cannot be read: %w", name, err)
	}
	return text, nil
}

func fromEnvironment(_, key string) (string, error) {
	value, set := os.LookupEnv(key)
	if !set {
		return "", fmt.Errorf("its value is in the environment variable %s, which is not set", key)
	}
	return value, nil
}
