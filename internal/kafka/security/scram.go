package security

import (
	"bytes"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"slices"
	"strconv"
	"strings"
)

// A ScramCredential holds the salt and derived keys that a server stores in place of a SCRAM user's
// password. It must be kept secret.
type ScramCredential struct {
	Salt, StoredKey, ServerKey []byte
	Iterations                 int32
}

// Kafka: ScramMechanism, ScramCredentialUtils.
const (
	MinScramIterations = 4096
	MaxScramIterations = 16384
)

var scramHashes = map[Mechanism]func() hash.Hash{ScramSHA256: sha256.New, ScramSHA512: sha512.New}

// NewScramCredential derives a credential from a password that is already salted and hashed. See
// RFC 5802, section 3.
func NewScramCredential(mechanism Mechanism, salt, saltedPassword []byte, iterations int32) ScramCredential {
	h := scramHashes[mechanism]
	stored := h()
	stored.Write(mac(h, saltedPassword, "Client Key"))
	return ScramCredential{Salt: salt, StoredKey: stored.Sum(nil), ServerKey: mac(h, saltedPassword, "Server Key"), Iterations: iterations}
}

// DeriveScram derives a SCRAM credential from a plaintext password.
func DeriveScram(mechanism Mechanism, password string, salt []byte, iterations int32) (ScramCredential, error) {
	h := scramHashes[mechanism]
	if h == nil {
		return ScramCredential{}, fmt.Errorf("%s is not a SCRAM mechanism", mechanism)
	}
	salted, err := pbkdf2.Key(h, password, salt, int(iterations), h().Size())
	if err != nil {
		return ScramCredential{}, err
	}
	return NewScramCredential(mechanism, salt, salted, iterations), nil
}

// Encode returns the credential in the format that Kafka stores in ZooKeeper.
// Kafka: ScramCredentialUtils.credentialToString.
func (c ScramCredential) Encode() string {
	b64 := base64.StdEncoding.EncodeToString
	return "salt=" + b64(c.Salt) + ",stored_key=" + b64(c.StoredKey) + ",server_key=" + b64(c.ServerKey) + ",iterations=" + strconv.Itoa(int(c.Iterations))
}

// DecodeScramCredential parses the format produced by ScramCredential.Encode.
// Kafka: ScramCredentialUtils.credentialFromString.
func DecodeScramCredential(text string) (ScramCredential, error) {
	bad := errors.New("not a SCRAM credential: want salt=,stored_key=,server_key=,iterations=")
	fields := map[string]string{}
	for part := range strings.SplitSeq(text, ",") {
		name, value, ok := strings.Cut(part, "=")
		if !ok {
			return ScramCredential{}, bad
		}
		fields[name] = value
	}
	if len(fields) != 4 {
		return ScramCredential{}, bad
	}
	var c ScramCredential
	for name, at := range map[string]*[]byte{"salt": &c.Salt, "stored_key": &c.StoredKey, "server_key": &c.ServerKey} {
		b, err := base64.StdEncoding.DecodeString(fields[name])
		if err != nil || len(b) == 0 {
			return ScramCredential{}, bad
		}
		*at = b
	}
	n, err := strconv.ParseInt(fields["iterations"], 10, 32)
	if err != nil || n < 1 {
		return ScramCredential{}, bad
	}
	c.Iterations = int32(n)
	return c, nil
}

// String returns a placeholder, so that the credential is never printed.
func (ScramCredential) String() string { return "[hidden]" }

func mac(h func() hash.Hash, key []byte, text string) []byte {
	m := hmac.New(h, key)
	m.Write([]byte(text))
	return m.Sum(nil)
}

// A scramExchange is the server side of a single SCRAM authentication. Kafka: ScramSaslServer.
type scramExchange struct {
	mechanism   Mechanism
	lookup      func(user string) (ScramCredential, bool, error)
	serverNonce func() string // the server's part

	user                              string
	known                             ScramCredential
	gs2Header                         string // gs2 header of the client
	clientFirstBare, serverFirst, all string // first message of the client without header, answer to it, nonce
	step                              int
}

func newScram(mechanism Mechanism, credential func(string) (ScramCredential, bool, error)) *scramExchange {
	return &scramExchange{mechanism: mechanism, lookup: credential, serverNonce: func() string {
		var b [24]byte
		_, _ = rand.Read(b[:]) // cannot fail: crypto/rand would end the process
		return base64.RawStdEncoding.EncodeToString(b[:])
	}}
}

func (x *scramExchange) Next(message []byte) (answer []byte, done bool, err error) {
	x.step++
	switch x.step {
	case 1:
		answer, err = x.handleClientFirst(string(message))
		return answer, false, err
	case 2:
		answer, err = x.handleClientFinal(string(message))
		return answer, err == nil, err
	}
	return nil, false, errors.New("the exchange is over")
}

func (x *scramExchange) User() string { return x.user }

// errCredentials is all that a refused client is told.
func (x *scramExchange) errCredentials() error {
	return &Refusal{"Authentication failed during authentication due to invalid credentials with SASL mechanism " + string(x.mechanism)}
}

// handleClientFirst reads client-first-message: n,[a=authzid],n=user,r=nonce[,extensions].
func (x *scramExchange) handleClientFirst(message string) ([]byte, error) {
	parts := strings.SplitN(message, ",", 3)
	if len(parts) < 3 || parts[0] != "n" && parts[0] != "y" || parts[1] != "" && !strings.HasPrefix(parts[1], "a=") {
		return nil, errors.New("the first message of SCRAM is malformed")
	}
	x.gs2Header, x.clientFirstBare = parts[0]+","+parts[1]+",", parts[2]
	fields := strings.Split(x.clientFirstBare, ",")
	if len(fields) < 2 || !strings.HasPrefix(fields[0], "n=") || !strings.HasPrefix(fields[1], "r=") || len(fields[1]) == 2 {
		return nil, errors.New("the first message of SCRAM is malformed")
	}
	name, err := unescapeUser(fields[0][2:])
	if err != nil {
		return nil, err
	}
	if slices.Contains(fields[2:], "tokenauth=true") {
		return nil, &Refusal{"delegation tokens are not supported here"}
	}
	if as := strings.TrimPrefix(parts[1], "a="); as != "" && as != fields[0][2:] {
		return nil, &Refusal{"Authentication failed: Client requested an authorization id that is different from username"}
	}
	known, ok, err := x.lookup(name)
	switch {
	case err != nil:
		return nil, err
	case !ok, known.Iterations < MinScramIterations:
		return nil, x.errCredentials()
	}
	x.user, x.known = name, known
	x.all = fields[1][2:] + x.serverNonce()
	x.serverFirst = "r=" + x.all + ",s=" + base64.StdEncoding.EncodeToString(known.Salt) + ",i=" + strconv.Itoa(int(known.Iterations))
	return []byte(x.serverFirst), nil
}

// handleClientFinal reads client-final-message: c=header,r=nonce,p=proof.
func (x *scramExchange) handleClientFinal(message string) ([]byte, error) {
	at := strings.LastIndex(message, ",p=")
	if at < 0 {
		return nil, errors.New("the last message of SCRAM is malformed")
	}
	without := message[:at]
	proof, err := base64.StdEncoding.DecodeString(message[at+3:])
	fields := strings.Split(without, ",")
	if err != nil || len(fields) < 2 || fields[0] != "c="+base64.StdEncoding.EncodeToString([]byte(x.gs2Header)) {
		return nil, errors.New("the last message of SCRAM is malformed")
	}
	if fields[1] != "r="+x.all {
		return nil, x.errCredentials()
	}
	h := scramHashes[x.mechanism]
	signed := x.clientFirstBare + "," + x.serverFirst + "," + without
	signature := mac(h, x.known.StoredKey, signed)
	if len(proof) != len(signature) {
		return nil, x.errCredentials()
	}
	key := make([]byte, len(proof))
	subtle.XORBytes(key, proof, signature)
	stored := h()
	stored.Write(key)
	if !hmac.Equal(stored.Sum(nil), x.known.StoredKey) {
		return nil, x.errCredentials()
	}
	return []byte("v=" + base64.StdEncoding.EncodeToString(mac(h, x.known.ServerKey, signed))), nil
}

// unescapeUser reads a user name in SCRAM, where =2C is a comma and =3D an equals sign.
func unescapeUser(s string) (string, error) {
	var b strings.Builder
	for s != "" {
		before, after, found := strings.Cut(s, "=")
		b.WriteString(before)
		switch {
		case !found:
			return b.String(), nil
		case strings.HasPrefix(after, "2C"):
			b.WriteByte(',')
		case strings.HasPrefix(after, "3D"):
			b.WriteByte('=')
		default:
			return "", errors.New("the user name of SCRAM is malformed")
		}
		s = after[2:]
	}
	return b.String(), nil
}

// A plainExchange is the server side of a PLAIN authentication (RFC 4616). The client sends a
// single message with the authorization ID, user name and password, separated by NUL bytes.
// Kafka: PlainSaslServer.
type plainExchange struct {
	passwords map[string]string
	user      string
}

func (x *plainExchange) Next(message []byte) (answer []byte, done bool, err error) {
	parts := bytes.Split(message, []byte{0})
	if len(parts) != 3 {
		return nil, false, fmt.Errorf("the message of PLAIN has %d parts, not 3", len(parts))
	}
	as, name, password := string(parts[0]), string(parts[1]), parts[2]
	want, known := x.passwords[name]
	same := subtle.ConstantTimeCompare([]byte(want), password) == 1
	switch {
	case name == "" || len(password) == 0:
		return nil, false, &Refusal{"Authentication failed: username or password not specified"}
	case !known || !same:
		return nil, false, &Refusal{"Authentication failed: Invalid username or password"}
	case as != "" && as != name:
		return nil, false, &Refusal{"Authentication failed: Client requested an authorization id that is different from username"}
	}
	x.user = name
	return nil, true, nil
}

func (x *plainExchange) User() string { return x.user }
