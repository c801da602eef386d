package config

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

// Kafka's container images generate server.properties from environment variables such as
// KAFKA_MIN_INSYNC_REPLICAS, so an operator may have no properties file to give. This file works out
// what kind of input was given instead, and recovers the settings from its variables.

const (
	variablePrefix = "KAFKA_"
	bitnamiPrefix  = "KAFKA_CFG_"
)

// GiveSettings says how to get a file that kstate understands.
const GiveSettings = "Give a server.properties, or the output of env in the running container (docker exec NAME env, kubectl exec POD -- env)"

// A Process holds the settings of one broker or KRaft controller.
type Process struct {
	Name   string // the name of its container; may be empty
	Values map[string]string
	Form   Form

	// These are copied from Properties. Lines is set for a PropertiesFile or a ConfigMap, and
	// EncodingProblems only for a PropertiesFile.
	Lines            map[string]int
	EncodingProblems []EncodingProblem

	brokenPaths map[string]bool // see Properties
}

// A Form identifies the kind of input that settings were read from, such as a properties file or a
// container's environment variables.
type Form int

const (
	Variables      Form = iota // a container's environment, to which its image may add more settings
	PropertiesFile             // a file that Kafka reads itself
	ConfigMap                  // a Kubernetes manifest that embeds the file
	BrokersLog                 // the list that a broker logs when it starts, with defaults, null and brackets
)

// IsKafka reports whether the settings belong to a broker or a KRaft controller.
func (p Process) IsKafka() bool {
	isSet := func(name string) bool { return p.Values[name] != "" }
	return isSet(processRoles) || slices.ContainsFunc(brokerOnlySettings, isSet)
}

// processRoles is set only in KRaft mode.
const processRoles = "process.roles"

// HasSettings reports whether values contains any Kafka setting. It ignores names without a dot,
// such as port, because they also appear in many other files.
func HasSettings(values map[string]string) bool {
	for name := range values {
		isKafkaSetting := Knows(name) || name == processRoles || slices.Contains(brokerOnlySettings, name)
		if isKafkaSetting && strings.Contains(name, ".") {
			return true
		}
	}
	return false
}

var (
	// describedSetting matches output of kafka-configs, such as "a.b=1 sensitive=false synonyms={}".
	describedSetting = regexp.MustCompile(`(?m)=.* sensitive=(?:true|false) synonyms=\{`)
	// quotedFile matches a file in one YAML or JSON string, such as `server.properties: "a=1\nb=2"`.
	quotedFile = regexp.MustCompile(`\.properties"?:\s*".*\\n`)
)

// These errors reject two inputs that look like settings, but that kstate cannot read.
var (
	errDescribeOutput = errors.New("it is the output of kafka-configs --describe. Give a server.properties, or let kstate ask the brokers with --bootstrap-server")
	errQuotedFile     = errors.New(`it is a manifest with the file in one quoted string. Give that file: kubectl get configmap NAME -o jsonpath='{.data.server\.properties}'`)
)

// Processes returns the settings of each Kafka process that the file describes. An ordinary
// properties file yields a single Process. A file that defines containers yields one for each
// container with Kafka environment variables. Client containers are omitted if the file has any
// servers.
func (p Properties) Processes() ([]Process, error) {
	if describedSetting.MatchString(p.text) {
		return nil, errDescribeOutput
	}
	hasSettings := HasSettings(p.Values)
	if !hasSettings && quotedFile.MatchString(p.text) {
		return nil, errQuotedFile
	}

	// Variables count only in a file that has no settings of its own.
	if hasSettings || !strings.Contains(p.text, variablePrefix) {
		return p.AsOneProcess()
	}

	// Unlike a properties file, a manifest or the output of env is in UTF-8.
	text, err := userfile.Decode(p.saved)
	if err != nil {
		return nil, err
	}
	if err := checkVariablesAreDecoded(text); err != nil {
		return nil, err
	}

	containers, err := containersInYAML(text)
	if err == nil && containers == nil { // it is not YAML, or YAML without a container
		containers, err = containerInLines(text)
	}
	if err != nil {
		return nil, fmt.Errorf("%w. %s", err, GiveSettings)
	}
	if containers == nil {
		return p.AsOneProcess()
	}

	if slices.ContainsFunc(containers, Process.IsKafka) {
		isClient := func(c Process) bool { return !c.IsKafka() }
		containers = slices.DeleteFunc(containers, isClient)
	}
	for i := range containers {
		if err := containers[i].decodeVariables(); err != nil {
			return nil, err
		}
	}
	return containers, nil
}

// AsOneProcess returns the properties themselves as the settings of a single process.
func (p Properties) AsOneProcess() ([]Process, error) {
	if p.keyErr != nil {
		return nil, p.keyErr
	}

	process := Process{Values: p.Values, brokenPaths: p.brokenPaths}
	isSetting := Knows // in a log or a manifest, most lines are no settings
	switch {
	case strings.Contains(p.text, "KafkaConfig values:"):
		process.Form = BrokersLog
	case p.Values["apiVersion"] != "":
		process.Form = ConfigMap
		process.Lines = p.Lines
	default:
		process.Form = PropertiesFile
		process.Lines = p.Lines
		process.EncodingProblems = p.EncodingProblems
		isSetting = anyKey
	}

	if err := p.escapeErr(isSetting); err != nil {
		return nil, err
	}
	return []Process{process}, nil
}

// damagedName matches a line up to a Kafka variable, if bytes that couldn't be decoded are in its name
// or just before it. It doesn't match a comment.
var damagedName = regexp.MustCompile(`^[^#]*?(?:\x{fffd}[\s#"'-]*KAFKA_|KAFKA_\w*\x{fffd})`)

var errForeignLine = errors.New("it is neither a variable nor a comment. " +
	"Remove the line, or save the whole file in one encoding")

// checkVariablesAreDecoded returns an error if the encoding of text may hide a variable.
func checkVariablesAreDecoded(text string) error {
	for i, line := range strings.Split(text, "\n") {
		if userfile.BeginsWithForeignWord(line) {
			return fmt.Errorf("line %d: %w", i+1, errForeignLine)
		}
		if err := userfile.CheckValue(damagedName.FindString(line)); err != nil {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return nil
}

// OneBroker picks the process whose settings will represent the cluster. It returns the first one
// that runs in ZooKeeper mode, or all[0] if none does. It returns an error if the ZooKeeper-mode
// processes disagree on a setting that could affect kstate's results.
func OneBroker(all []Process) (Process, error) {
	brokers := slices.DeleteFunc(slices.Clone(all), func(p Process) bool { return p.Values[processRoles] != "" })
	if len(brokers) == 0 {
		return all[0], nil
	}

	first := brokers[0]
	for _, other := range brokers[1:] {
		for _, name := range knownSettings() {
			mustAgree := affectsAnalysis(name) || name == ZooKeeperConnect
			if mustAgree && first.Values[name] != other.Values[name] {
				return first, fmt.Errorf("the containers %s and %s differ in %s: give the settings of one broker",
					first.Name, other.Name, name)
			}
		}
	}
	return first, nil
}

// underscoreReplacer converts the underscores in a variable's name to the punctuation in a
// setting's name.
var underscoreReplacer = strings.NewReplacer("___", "-", "__", "_", "_", ".")

// settingsFromVariables converts environment variables to settings, such as KAFKA_BROKER_ID to
// broker.id. Bitnami's variables take precedence. It returns nil if no variable stands for a Kafka
// setting.
func settingsFromVariables(variables map[string]string) map[string]string {
	values := map[string]string{}
	bitnami := map[string]string{}
	for name, value := range variables {
		if rest, ok := strings.CutPrefix(name, bitnamiPrefix); ok {
			bitnami[underscoreReplacer.Replace(strings.ToLower(rest))] = value
		} else if rest, ok := strings.CutPrefix(name, variablePrefix); ok {
			values[underscoreReplacer.Replace(strings.ToLower(rest))] = value
		}
	}
	maps.Copy(values, bitnami)

	if !HasSettings(values) {
		return nil
	}
	return values
}

// extraSettingsError rejects a container that takes some of its settings from another source. Those
// settings would be mistaken for defaults.
func extraSettingsError(container, source string) error {
	err := fmt.Errorf("%s takes more settings from %s, which kstate does not follow", container, source)
	if source == "--override" {
		return fmt.Errorf("%w: repeat those with kstate's own --override, because env does not show them", err)
	}
	return err
}
