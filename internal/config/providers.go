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

// providerReference is ${provider:key} or ${provider:path:key}. A path may have a drive letter.
// Kafka: ConfigTransformer.
var providerReference = regexp.MustCompile(`\$\{([^}:]*):(?:([^}]*):)?([^}:]*)\}`)

// providers are the classes that kstate can stand in for, without their package: Strimzi has its own.
var providers = map[string]func(path, key string) (string, error){
	"FileConfigProvider":      fromProperties,
	"DirectoryConfigProvider": fromDirectory,
	"EnvVarConfigProvider":    fromEnvironment,
}

// resolve replaces the variables of the providers that a file's settings declare. After an error the
// text is unchanged. Kafka: AbstractConfig.resolveConfigVariables.
func resolve(text string, settings map[string]string) (resolved string, err error) {
	resolved = providerReference.ReplaceAllStringFunc(text, func(whole string) string {
		parts := providerReference.FindStringSubmatch(whole)
		class := providerClass(parts[1], settings)
		if class == "" && parts[1] != "file" && parts[1] != "env" { // it may be part of a password
			return whole
		}
		value, failed := provide(parts[1], class, parts[2], parts[3])
		if failed != nil && err == nil {
			err = failed
		}
		return value
	})
	if err != nil {
		return text, err
	}
	return resolved, nil
}

// providerClass is "" unless the settings declare a provider of that name.
func providerClass(name string, settings map[string]string) string {
	if !slices.Contains(strings.Fields(strings.ReplaceAll(settings["config.providers"], ",", " ")), name) {
		return ""
	}
	return strings.TrimSpace(settings["config.providers."+name+".class"])
}

func provide(name, class, path, key string) (string, error) {
	if class == "" {
		return "", fmt.Errorf("it refers to the provider %s, which needs config.providers=%[1]s and config.providers.%[1]s.class", name)
	}
	provider, known := providers[class[strings.LastIndex(class, ".")+1:]]
	if !known {
		return "", fmt.Errorf("the provider %s is not supported. In a copy of the file, take the value from a FileConfigProvider, a DirectoryConfigProvider or an EnvVarConfigProvider", security.Excerpt(class))
	}
	return provider(path, key)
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
