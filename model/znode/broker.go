package znode

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/java"
	"kstate/model"
)

// A BrokerRegistration holds the contents of a broker's registration znode. The broker epoch is the
// znode's czxid, so it is not part of the data.
type BrokerRegistration struct {
	model.Broker
	Version   int32  // format version, 1 to 5; in later versions, only the known fields are decoded
	JMXPort   int32  // -1 if JMX is disabled
	Timestamp string // Unix time in milliseconds, or ""; ignored by Kafka
}

// securityProtocols lists Kafka's security protocols. In a registration without a protocol map, they
// are also the only valid listener names.
// Kafka: SecurityProtocol, SocketServerConfigs.DEFAULT_NAME_TO_SECURITY_PROTO.
var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// EncodeBroker returns the data for b's registration znode in the given format version (see
// BrokerZnodeVersion). The top-level host and port, which old clients use, come from the first
// PLAINTEXT endpoint. If there is no such endpoint, they are null and -1.
// Kafka: BrokerIdZNode.encode.
func EncodeBroker(b *model.Broker, version, jmxPort int32, timestampMs int64) []byte {
	var w jsonWriter
	w.open('{')
	if version >= 5 {
		writeSupportedFeatures(&w, b.Features)
	}
	if version >= 4 {
		writeProtocolMap(&w, b.Endpoints)
	}

	w.array("endpoints")
	for _, e := range b.Endpoints {
		w.beginItem()
		w.buf = appendJSONString(w.buf, e.String())
	}
	w.close(']')

	if version >= 3 && b.Rack != "" {
		w.str("rack", b.Rack)
	}
	w.int("jmx_port", int64(jmxPort))

	plaintext := model.Endpoint{Port: -1}
	if i := slices.IndexFunc(b.Endpoints, func(e model.Endpoint) bool { return e.Protocol == "PLAINTEXT" }); i >= 0 {
		plaintext = b.Endpoints[i]
	}
	w.int("port", int64(plaintext.Port))
	if plaintext.Host == "" {
		w.null("host")
	} else {
		w.str("host", plaintext.Host)
	}

	w.int("version", int64(version))
	w.str("timestamp", strconv.FormatInt(timestampMs, 10))
	return w.close('}').buf
}

func writeSupportedFeatures(w *jsonWriter, features map[string]model.VersionRange) {
	w.object("features")
	for _, name := range slices.Sorted(maps.Keys(features)) {
		versions := features[name]
		w.object(name)
		w.int("min_version", int64(versions.Min))
		w.int("max_version", int64(versions.Max))
		w.close('}')
	}
	w.close('}')
}

// writeProtocolMap writes each listener's security protocol. If several endpoints have the same
// listener name, the entry has the position of the first one and the protocol of the last.
func writeProtocolMap(w *jsonWriter, endpoints []model.Endpoint) {
	w.object("listener_security_protocol_map")
	for i, e := range endpoints {
		if includesListener(endpoints[:i], e.Listener) {
			continue
		}

		protocol := e.Protocol
		for _, later := range endpoints[i+1:] {
			if later.Listener == e.Listener {
				protocol = later.Protocol
			}
		}
		w.str(e.Listener, protocol)
	}
	w.close('}')
}

func includesListener(endpoints []model.Endpoint, listener string) bool {
	return slices.ContainsFunc(endpoints, func(e model.Endpoint) bool { return e.Listener == listener })
}

// DecodeBroker decodes a broker registration znode of any version. The broker ID comes from the
// last element of path, and is -1 if that is not a number.
// Kafka: BrokerIdZNode.decode.
func DecodeBroker(path string, data []byte) (BrokerRegistration, error) {
	root, jsonErr := readJSON(path, data)
	if jsonErr != nil {
		return BrokerRegistration{}, jsonErr
	}

	r := newFieldReader(path, &root)
	reg := BrokerRegistration{
		Version:   r.int32("version"),
		JMXPort:   r.int32("jmx_port"),
		Timestamp: stringFieldOrEmpty(&root, "timestamp"),
	}
	if r.err != nil {
		return BrokerRegistration{}, r.err
	}

	reg.ID = model.NoBroker
	if id, ok := ParseID(ChildName(path)); ok {
		reg.ID = id
	}

	switch {
	case reg.Version < 1:
		r.unsupportedVersion("versions begin at 1")
	case reg.Version == 1:
		// Version 1 predates listeners, and has only a host and port.
		reg.Endpoints = []model.Endpoint{{
			Listener: "PLAINTEXT",
			Protocol: "PLAINTEXT",
			Host:     r.str("host"),
			Port:     r.int32("port"),
		}}
	default:
		reg.Endpoints = r.endpoints(r.protocolsByListener())
	}

	if rack := r.optional("rack"); rack != nil {
		reg.Rack = r.asString("rack", rack)
	}
	reg.Features = r.supportedFeatures()
	if r.err != nil {
		return BrokerRegistration{}, r.err
	}
	return reg, nil
}

// protocolsByListener reads the map from listener name to security protocol. If the field is
// missing, each protocol's name maps to itself.
func (r *fieldReader) protocolsByListener() map[string]string {
	const field = "listener_security_protocol_map"
	protocols := make(map[string]string, len(securityProtocols))

	n := r.obj.get(field)
	if n == nil {
		for _, protocol := range securityProtocols {
			protocols[protocol] = protocol
		}
		return protocols
	}

	inner := r.nested(field, n)
	for i, listener := range inner.obj.keys {
		value := &inner.obj.children[i]
		protocol := strings.ToUpper(inner.asString(listener, value))
		if !slices.Contains(securityProtocols, protocol) {
			inner.fail(listener, value.raw, InvalidValue, "it is none of "+strings.Join(securityProtocols, ", "))
		}
		protocols[listener] = protocol
	}
	r.recordError(inner.err)
	return protocols
}

// endpointPattern matches an endpoint such as INTERNAL://kafka-1:9092, SSL://[::1]:9093 or
// PLAINTEXT://:9092. It captures the listener name, the host without brackets, and the port.
var endpointPattern = regexp.MustCompile(
	`^([^\n\r\x{85}\x{2028}\x{2029}]*)` + // listener name: anything but Java's line terminators
		`://\[?([0-9a-zA-Z\-%._:]*)\]?` + // host
		`:(-?[0-9]+)$`) // port

// javaRegexpSpaces holds the characters that \s matches in Java.
const javaRegexpSpaces = " \t\n\v\f\r"

// endpoints reads the list of endpoints, given each listener's security protocol. Addresses may be
// repeated, but listener names may not.
func (r *fieldReader) endpoints(protocols map[string]string) []model.Endpoint {
	array := r.required("endpoints")
	if r.err != nil {
		return nil
	}

	// Kafka joins the entries and splits them again, so one entry may hold several endpoints.
	joined := java.Trim(strings.Join(r.asStrings("endpoints", array), ","))

	var endpoints []model.Endpoint
	for text := range strings.SplitSeq(joined, ",") {
		text = strings.Trim(text, javaRegexpSpaces)
		if text == "" {
			continue
		}

		e := r.parseEndpoint(text, protocols)
		if includesListener(endpoints, e.Listener) {
			r.fail("endpoints", array.raw, InvalidValue, "there is more than one endpoint of listener "+e.Listener)
		}
		if r.err != nil {
			return nil
		}
		endpoints = append(endpoints, e)
	}
	return endpoints
}

// parseEndpoint parses text of the form LISTENER://host:port, and records any error in r.
func (r *fieldReader) parseEndpoint(text string, protocols map[string]string) model.Endpoint {
	match := endpointPattern.FindStringSubmatch(text)
	if match == nil {
		err := r.fail("endpoints", text, InvalidValue, "it is not of the form LISTENER://host:port")
		err.Endpoint = NoEndpoint
		return model.Endpoint{}
	}
	listener := strings.ToUpper(match[1])
	host := match[2]

	port, problem := parseJavaInt(match[3], 32)
	if problem != "" {
		r.fail("endpoints", text, problem, "the port is not a number of 32 bits")
	}
	if strings.TrimSpace(listener) == "" {
		err := r.fail("endpoints", text, InvalidValue, "the listener name is blank")
		err.Endpoint = BlankListener
	}
	protocol := protocols[listener]
	if protocol == "" {
		r.fail("endpoints", text, InvalidValue, "listener "+listener+" has no security protocol")
	}

	return model.Endpoint{Listener: listener, Protocol: protocol, Host: host, Port: int32(port)}
}

// supportedFeatures reads the range of versions that the broker supports for each feature. It
// returns nil if there are no features.
func (r *fieldReader) supportedFeatures() map[string]model.VersionRange {
	n := r.optional("features")
	if n == nil || r.err != nil {
		return nil
	}

	// A wrong type in any feature is reported before a bad range.
	features := r.nested("features", n)
	features.checkObjectsOfInts()
	r.recordError(features.err)
	if r.err != nil || len(n.keys) == 0 {
		return nil
	}

	ranges := make(map[string]model.VersionRange, len(n.keys))
	for i, name := range n.keys {
		feature := features.nested(name, &n.children[i])

		// As in Kafka, the numbers are truncated to 16 bits before they are checked.
		versions := model.VersionRange{
			Min: int16(feature.int32("min_version")),
			Max: int16(feature.int32("max_version")),
		}
		r.recordError(feature.err)

		if versions.Min < 0 || versions.Max < versions.Min {
			const reason = "a range needs 0 <= min_version <= max_version"
			r.recordError(features.newError(name, feature.obj.raw, InvalidValue, reason))
		}
		ranges[name] = versions
	}
	return ranges
}
