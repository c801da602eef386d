package migrate

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// This file describes the values that Kafka accepts for the settings of a node, mostly by regular
// expressions. The table nodeSettings assigns them to the settings.

// A valueSyntax describes the values that Kafka accepts for a setting.
type valueSyntax struct {
	expected string // completes a message such as: node.id is "one", not ...
	accepts  func(value string) bool
}

// The parts of the patterns below.
const (
	hostPattern     = `(?:[\w.%-]+|\[[\w:.%]+\])`          // kafka-1.example.com, 10.0.0.1 or [::1]
	addressPattern  = `(?:\w+://)?` + hostPattern + `:\d+` // host:9093 or CONTROLLER://host:9093
	listenerPattern = `[^\s,;:#"']+`                       // INTERNAL
)

var protocolPattern = `(?:` + strings.Join(securityProtocols, "|") + `)`

// The syntaxes of single values.
var (
	booleanSyntax          = matching("true or false", `(?i)true|false`)
	idSyntax               = valueSyntax{expected: "a number", accepts: isInt32}
	versionSyntax          = valueSyntax{expected: "a release such as 3.9", accepts: isProtocolVersion}
	listenerNameSyntax     = matching("the name of a listener", listenerPattern)
	securityProtocolSyntax = matching("a security protocol", `(?i)`+protocolPattern)
	classNameSyntax        = matching("the name of a class", `[\w.$]*`)
	clientAuthSyntax       = matching("required, requested or none", `required|requested|none`)
)

// The syntaxes of lists, each below an example.
var (
	// broker,controller
	rolesSyntax = matching("broker or controller", orEmpty(strictList(`(?:broker|controller)`)))

	// zk1:2181,zk2/kafka
	zooKeeperConnectSyntax = matching("HOST:PORT,.../CHROOT", orEmpty(looseList(hostPattern+`(?::\d+)?`)+`(?:/\S*)?`))

	// 3000@host1:9093,3001@host2:9093
	votersSyntax = matching("ID@HOST:PORT,...", orEmpty(strictList(`\d+@`+addressPattern)))

	// host1:9093,host2:9093
	addressesSyntax = matching("HOST:PORT,...", orEmpty(strictList(addressPattern)))

	// CONTROLLER,CONTROLLER_SSL
	listenerListSyntax = matching("names of listeners", orEmpty(looseList(listenerPattern)))

	// INTERNAL://host:9092,CONTROLLER://:9093
	endpointsSyntax = matching("NAME://HOST:PORT,...", looseList(listenerPattern+`://`+hostPattern+`?:\d+`))

	// INTERNAL:SSL,CONTROLLER:plaintext, perhaps with commas at the end
	protocolMapSyntax = matching("NAME:PROTOCOL,...", `(?i)`+strictList(listenerPattern+`\s*:\s*`+protocolPattern)+`,*`)

	// /data/kafka or /data/disk#1, but neither "/data" in quotes nor /data # comment
	directoriesSyntax = matching("directories, without quotes or a comment", `[^"'#][^#]*|\S*[^\s"']#\S*`)
)

// matching returns the syntax of the values that match pattern as a whole.
func matching(expected, pattern string) valueSyntax {
	return valueSyntax{expected: expected, accepts: regexp.MustCompile(`^(?:` + pattern + `)$`).MatchString}
}

func orEmpty(pattern string) string { return `(?:` + pattern + `)?` }

// strictList returns a pattern for a comma-separated list without empty entries, such as "a, b".
// Kafka: ConfigDef.parseType.
func strictList(entry string) string { return entry + `(?:\s*,\s*` + entry + `)*` }

// looseList is like strictList, but for a list whose empty entries Kafka drops, such as "a,,b,".
// Kafka: CoreUtils.parseCsvList.
func looseList(entry string) string {
	return `[\s,]*` + entry + `(?:\s*,[\s,]*` + entry + `)*[\s,]*`
}

func isInt32(value string) bool {
	_, err := strconv.ParseInt(value, 10, 32)
	return err == nil
}

func isProtocolVersion(value string) bool {
	_, err := model.ParseInterBrokerProtocol(value)
	return err == nil
}
