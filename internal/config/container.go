package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Images of Kafka write server.properties from variables such as KAFKA_MIN_INSYNC_REPLICAS.

const (
	variablePrefix = "KAFKA_"
	bitnamiPrefix  = "KAFKA_CFG_"
)

// GiveSettings says how to get a file that kstate understands.
const GiveSettings = "Give a server.properties, or the output of env in the running container (docker exec NAME env, kubectl exec POD -- env)"

// A Process holds the settings of one broker or KRaft controller.
type Process struct {
	Name   string // of its container; may be empty
	Values map[string]string
	Form   Form

	// These are only for a PropertiesFile.
	Lines    map[string]int
	Forgiven []Forgiven
}

// A Form identifies the kind of input that settings were read from, such as a properties file or a
// container's environment variables.
type Form int

const (
	Variables      Form = iota // of a container, whose image may add more
	PropertiesFile             // which Kafka reads itself
	ConfigMap                  // a manifest, with the file in it
	BrokersLog                 // the list that a broker logs when it starts, with defaults, null and brackets
)

// IsKafka reports whether the settings belong to a broker or a KRaft controller.
func (p Process) IsKafka() bool {
	return p.Values[processRoles] != "" || slices.ContainsFunc(brokerOnlySettings, func(name string) bool { return p.Values[name] != "" })
}

const processRoles = "process.roles"

// HasSettings reports whether values contains any Kafka setting. It ignores names without a dot,
// such as port, because they also appear in many other files.
func HasSettings(values map[string]string) bool {
	for name := range values {
		if strings.Contains(name, ".") && (Knows(name) || name == processRoles || slices.Contains(brokerOnlySettings, name)) {
			return true
		}
	}
	return false
}

var (
	describedSetting = regexp.MustCompile(`(?m)=.* sensitive=(?:true|false) synonyms=\{`)
	quotedFile       = regexp.MustCompile(`\.properties"?:\s*".*\\n`)
)

// Processes returns the settings of each Kafka process that the file describes. An ordinary properties file
// yields a single Process. A file that defines containers yields one for each container with Kafka
// environment variables. Client containers are omitted if the file has any servers.
func (p Properties) Processes() ([]Process, error) {
	plain := []Process{{Values: p.Values, Form: PropertiesFile, Lines: p.Lines, Forgiven: p.Forgiven}}
	switch {
	case describedSetting.MatchString(p.text):
		return nil, errors.New("it is the output of kafka-configs --describe. Give a server.properties, or let kstate ask the brokers with --bootstrap-server")
	case !HasSettings(p.Values) && quotedFile.MatchString(p.text):
		return nil, errors.New(`it is a manifest with the file in one quoted string. Give that file: kubectl get configmap NAME -o jsonpath='{.data.server\.properties}'`)
	case strings.Contains(p.text, "KafkaConfig values:"):
		plain = []Process{{Values: p.Values, Form: BrokersLog}}
	case p.Values["apiVersion"] != "":
		plain = []Process{{Values: p.Values, Form: ConfigMap, Lines: p.Lines}}
	}
	if HasSettings(p.Values) || !strings.Contains(p.text, variablePrefix) {
		return plain, nil
	}
	found, err := containersInYAML(p.text)
	if err == nil && found == nil {
		found, err = containerInLines(p.text)
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w. %s", err, GiveSettings)
	case found == nil:
		return plain, nil
	case slices.ContainsFunc(found, Process.IsKafka): // the others are clients
		return slices.DeleteFunc(found, func(p Process) bool { return !p.IsKafka() }), nil
	}
	return found, nil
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
			if (affectsAnalysis(name) || name == ZooKeeperConnect) && first.Values[name] != other.Values[name] {
				return first, fmt.Errorf("the containers %s and %s differ in %s: give the settings of one broker", first.Name, other.Name, name)
			}
		}
	}
	return first, nil
}

var separators = strings.NewReplacer("___", "-", "__", "_", "_", ".")

// settingsOf is nil if no variable stands for a setting.
func settingsOf(variables map[string]string) map[string]string {
	values, bitnami := map[string]string{}, map[string]string{}
	for name, value := range variables {
		if rest, ok := strings.CutPrefix(name, bitnamiPrefix); ok {
			bitnami[separators.Replace(strings.ToLower(rest))] = value
		} else if rest, ok := strings.CutPrefix(name, variablePrefix); ok {
			values[separators.Replace(strings.ToLower(rest))] = value
		}
	}
	maps.Copy(values, bitnami)
	if !HasSettings(values) {
		return nil
	}
	return values
}

var (
	// variableLine is one of an env file, a script, a Dockerfile or kubectl describe.
	variableLine = regexp.MustCompile(`^(?:export\s+|declare -x |ENV\s+|-\s+)?(KAFKA_\w+)(?:\s*[=:]\s*|\s+)(".*"|'.*'|.*?)(?:\s+#.*|\s+\\)?$`)
	// variableWord is one among others, as in docker run -e NAME=VALUE.
	variableWord = regexp.MustCompile(`\b(KAFKA_\w+)=("[^"]*"|'[^']*'|[^\s"']*)`)
	// otherSource finds the flags of docker run and kafka-server-start.sh that give more settings.
	otherSource  = regexp.MustCompile(`--(?:env-file|override)\b`)
	variableName = regexp.MustCompile(`(?:^|[\s"'])(KAFKA_\w+)`)
)

// containerInLines is nil if no variable stands for a setting.
func containerInLines(text string) ([]Process, error) {
	variables := map[string]string{}
	flag := ""
	for n, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(strings.ReplaceAll(line, "\u00a0", " ")); strings.HasPrefix(line, "#") {
			continue
		}
		flag = cmp.Or(flag, otherSource.FindString(line))
		pairs := variableWord.FindAllStringSubmatch(line, -1)
		if m := variableLine.FindStringSubmatch(line); m != nil && len(pairs) <= 1 {
			pairs = [][]string{m}
		}
		if m := variableName.FindStringSubmatch(line); pairs == nil && m != nil && settingsOf(map[string]string{m[1]: ""}) != nil {
			return nil, fmt.Errorf("line %d names %s, but kstate cannot read its value", n+1, m[1])
		}
		for _, m := range pairs {
			name, value := m[1], unquote(m[2])
			isID := strings.HasSuffix(name, "_BROKER_ID") || strings.HasSuffix(name, "_NODE_ID")
			if old, twice := variables[name]; twice && isID && old != value {
				return nil, errors.New("it has the variables of several containers, and kstate cannot tell them apart")
			}
			variables[name] = value
		}
	}
	values := settingsOf(variables)
	switch {
	case values == nil:
		return nil, nil
	case flag != "":
		return nil, otherSourceError("it", flag)
	}
	return []Process{{Values: values}}, nil
}

// otherSourceError refuses a container whose variables are only a part of its settings: the rest would pass for defaults.
func otherSourceError(container, source string) error {
	err := fmt.Errorf("%s takes more settings from %s, which kstate does not follow", container, source)
	if source == "--override" {
		return fmt.Errorf("%w: repeat those with kstate's own --override, because env does not show them", err)
	}
	return err
}

func unquote(value string) string {
	switch last := len(value) - 1; {
	case last < 1 || value[0] != value[last]:
	case value[0] == '\'':
		return value[1:last]
	case value[0] == '"':
		return strings.ReplaceAll(value[1:last], `\"`, `"`)
	}
	return value
}
