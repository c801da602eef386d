package migrate

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// checkConfig checks the settings of an entity.
func (c *checker) checkConfig(ref model.ZnodeRef, path string, data []byte, readable bool) {
	switch ref.Entity {
	case model.ConfigTypeTopics: // they only have to be readable: see addUnparsableConfig
	case model.ConfigTypeBrokers:
		c.checkBrokerConfig(ref.Name, path, data, readable)
	default:
		c.checkQuotas(ref, path, data, readable)
	}
}

// decodeConfig decodes the settings of an entity. There are none if they may not be read.
func decodeConfig(path string, data []byte, readable bool) (map[string]string, error) {
	if !readable {
		return nil, nil
	}
	return model.DecodeConfig(path, data)
}

// passwordSuffixes are the ends of the names of settings that Kafka encrypts in ZooKeeper.
// Kafka: DynamicBrokerConfig.isPasswordConfig.
var passwordSuffixes = []string{"ssl.keystore.password", "ssl.key.password", "ssl.truststore.password", "ssl.keystore.key",
	"ssl.keystore.certificate.chain", "ssl.truststore.certificates", "sasl.jaas.config"}

func (c *checker) checkBrokerConfig(name, path string, data []byte, readable bool) {
	if id, ok := model.ParseID(name); ok {
		c.takenIDs[id] = true
	} else if name != model.DefaultEntity {
		c.add("broker-config-name-invalid", path)
	}
	secret := false
	config, _ := decodeConfig(path, data, readable) // addUnparsableConfig reports the error
	for key := range config {
		secret = secret || slices.ContainsFunc(passwordSuffixes, func(end string) bool { return strings.HasSuffix(key, end) })
	}
	if secret {
		c.add("encoded-secret", path)
	}
	if _, ok := config["advertised.listeners"]; ok {
		c.add("dynamic-advertised-listeners", path)
	}
}

// A quotaType is the numeric type of a quota's value. Kafka: QuotaConfigs.
type quotaType int

const (
	doubleQuota quotaType = iota + 1
	longQuota
	intQuota
)

var (
	userQuotas = map[string]quotaType{"producer_byte_rate": longQuota, "consumer_byte_rate": longQuota, "request_percentage": doubleQuota, "controller_mutation_rate": doubleQuota}
	ipQuotas   = map[string]quotaType{"connection_creation_rate": intQuota}
)

// checkQuotas checks the settings of a user, a client, a client of a user, or an address.
func (c *checker) checkQuotas(ref model.ZnodeRef, path string, data []byte, readable bool) {
	names := strings.Split(ref.Name, "/")
	pair := len(names) == 3 && names[1] == model.ConfigTypeClients
	if len(names) > 1 && !pair {
		return // a parent, or nothing that Kafka reads
	}
	name := names[len(names)-1]
	if hasInvalidEscape(name) {
		c.add("name-not-encoded", path)
	} else if strings.Contains(name, "+") {
		c.add("name-not-encoded", path).atStage(harmless)
	}
	known := userQuotas
	if ref.Entity == model.ConfigTypeIPs {
		known = ipQuotas
	}
	found := map[string][]string{} // names of settings by kind of finding
	config, err := decodeConfig(path, data, readable)
	if err != nil { // audit does not look at quotas
		c.add("config-value-not-a-string", path).atStage(copyingRest).because(decodeProblem(err))
	}
	for _, key := range slices.Sorted(maps.Keys(config)) {
		if kind := quotaFault(known, key, config[key], !pair); kind != "" {
			found[kind] = append(found[kind], key)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(found)) {
		c.add(kind, path).because(strings.Join(found[kind], ", "))
	}
}

// quotaFault is the kind of finding for a setting, or empty if it is all right.
func quotaFault(known map[string]quotaType, key, value string, scram bool) string {
	if scram && (key == "SCRAM-SHA-256" || key == "SCRAM-SHA-512") {
		if model.CheckScramCredential(value) != nil {
			return "scram-malformed"
		}
		return ""
	}
	n, ok := parseJavaDouble(value)
	switch {
	case !ok:
		return "quota-not-a-number"
	case known[key] == 0:
		return "unknown-quota-key"
	case !canWriteBack(n, known[key]):
		return "quota-refused"
	}
	return ""
}

// canWriteBack tells whether Kafka can write a quota back. It cuts off the fraction, after adding a
// little to allow for rounding errors, so that it even refuses whole negative numbers.
// Kafka: ZkConfigMigrationClient.writeClientQuotas.
func canWriteBack(n float64, t quotaType) bool {
	most := float64(math.MaxInt64)
	switch t {
	case doubleQuota:
		return true
	case intQuota:
		most = math.MaxInt32
	}
	const epsilon = 1e-6
	whole := max(-most, min(most, math.Trunc(n+epsilon)))
	return math.IsNaN(n) || math.Abs(whole-n) <= epsilon
}

var javaNumber = regexp.MustCompile(`^[+-]?(NaN|Infinity|(([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?|0[xX]([0-9a-fA-F]+\.?[0-9a-fA-F]*|\.[0-9a-fA-F]+)[pP][+-]?[0-9]+)[fFdD]?)$`)

// parseJavaDouble reads a number like Java's Double.parseDouble: spaces around it and a type at its
// end are allowed, and what is too large is infinite.
func parseJavaDouble(s string) (float64, bool) {
	s = strings.TrimFunc(s, func(r rune) bool { return r <= ' ' })
	if !javaNumber.MatchString(s) {
		return 0, false
	}
	if !strings.HasSuffix(s, "Infinity") && !strings.ContainsAny(s, "xX") || strings.ContainsAny(s, "pP") {
		s = strings.TrimRight(s, "fFdD")
	}
	n, _ := strconv.ParseFloat(s, 64) // the only possible error is that it is out of range
	return n, true
}

// hasInvalidEscape tells whether a % is not followed by two hexadecimal digits.
func hasInvalidEscape(name string) bool {
	for {
		_, after, ok := strings.Cut(name, "%")
		if !ok {
			return false
		}
		if len(after) < 2 {
			return true
		}
		if _, err := strconv.ParseUint(after[:2], 16, 8); err != nil {
			return true
		}
		name = after[2:]
	}
}
