package security

import (
	"context"
	"crypto/hmac"
	"crypto/md5"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// A digestLogin authenticates to ZooKeeper with DIGEST-MD5 (RFC 2831).
type digestLogin struct {
	user, password string
	origin         string // the JAAS section that they came from, for messages
}

func (d digestLogin) User() string { return d.user }

func (d digestLogin) String() string { return fmt.Sprintf("%s with DIGEST-MD5 (%s)", d.user, d.origin) }

// GoString returns the same text as String, so that %#v doesn't print the password.
func (d digestLogin) GoString() string { return d.String() }

func (d digestLogin) Begin(context.Context, string) (zkwatch.SASLExchange, error) {
	// ZooKeeper uses this URI whatever the server's host is.
	const uri = "zookeeper/zk-sasl-md5"
	return &digestExchange{login: d, uri: uri, clientNonce: rand.Text()}, nil
}

// A digestExchange is the client side of a single DIGEST-MD5 authentication. The client opens with
// an empty message, and the server sends a challenge with a nonce. The client responds with a hash
// that proves that it knows the password, and the server finally proves the same.
type digestExchange struct {
	login       digestLogin
	uri         string
	clientNonce string

	step         int    // the number of calls to Next so far
	realm, nonce string // from the server's challenge
}

// These are the values of digestExchange.step in the calls before the server's proof.
const (
	digestOpeningStep  = 1
	digestResponseStep = 2
)

// digestResponseFormat is the client's response to the challenge.
const digestResponseFormat = "charset=utf-8,username=%s,realm=%s,nonce=%s,nc=00000001,cnonce=%s,digest-uri=%s,response=%s,qop=auth"

func (x *digestExchange) Next(challenge []byte) (response []byte, done bool, err error) {
	fields := digestFields(string(challenge))
	x.step++
	switch x.step {
	case digestOpeningStep:
		return nil, false, nil

	case digestResponseStep:
		x.realm = fields["realm"]
		x.nonce = fields["nonce"]
		if x.nonce == "" {
			return nil, false, errors.New("the server does not use DIGEST-MD5")
		}
		// The quality of protection "auth" means authentication without signing or encryption.
		if qop := fields["qop"]; qop != "" && !slices.Contains(splitList(qop), "auth") {
			return nil, false, errors.New("the server wants SASL to sign or encrypt the connection, which is not supported: use TLS for that")
		}

		response = fmt.Appendf(nil, digestResponseFormat,
			quoted(x.login.user), quoted(x.realm), quoted(x.nonce), quoted(x.clientNonce), quoted(x.uri), x.proof(clientProofMethod))
		return response, false, nil
	}

	// Any later message from the server is its proof.
	serverProof := fields["rspauth"]
	switch {
	case serverProof == "":
		// With zookeeper.allowSaslFailedClients, a server rejects the login without an error.
		return nil, false, errors.New(x.Refused())
	case !hmac.Equal([]byte(serverProof), []byte(x.proof(serverProofMethod))):
		return nil, false, errors.New("the server cannot prove that it knows the password")
	}
	return nil, true, nil
}

// Refused returns the likely reason why the server has rejected the last message.
func (x *digestExchange) Refused() string {
	if x.step == digestOpeningStep {
		return "it does not use DIGEST-MD5. If it wants Kerberos, give a JAAS file with a Krb5LoginModule. " +
			"From ZooKeeper 3.9.6 on, a server also needs -Dzookeeper.fips-mode=false for DIGEST-MD5"
	}
	return fmt.Sprintf("the password is wrong, or the server's JAAS file has no user_%s", x.login.user)
}

// The client's proof and the server's differ only in the method that they hash.
const (
	clientProofMethod = "AUTHENTICATE"
	serverProofMethod = ""
)

// proof returns the hash with which one side shows that it knows the password. The names a1 and a2
// are those of RFC 2831, section 2.1.2.1.
func (x *digestExchange) proof(method string) string {
	hash := func(parts ...string) string {
		sum := md5.Sum([]byte(strings.Join(parts, ":")))
		return string(sum[:])
	}
	hexHash := func(parts ...string) string { return fmt.Sprintf("%x", hash(parts...)) }

	const nonceCount, qop = "00000001", "auth"
	secret := hash(latin1IfPossible(x.login.user), latin1IfPossible(x.realm), latin1IfPossible(x.login.password))
	a1Hash := hexHash(secret, x.nonce, x.clientNonce)
	a2Hash := hexHash(method, x.uri)
	return hexHash(a1Hash, x.nonce, nonceCount, x.clientNonce, qop, a2Hash)
}

func latin1IfPossible(text string) string {
	if encoded, ok := userfile.Latin1(text); ok {
		return string(encoded)
	}
	return text
}

var (
	// digestField matches a field with a quoted or a bare value, such as nonce="a\"b" or charset=utf-8.
	digestField = regexp.MustCompile(`([\w-]+)=(?:"((?:[^"\\]|\\.)*)"|([^,\s]*))`)
	escapedChar = regexp.MustCompile(`\\(.)`)
	quoter      = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
)

// digestFields returns the values of a message's fields by name.
func digestFields(message string) map[string]string {
	fields := map[string]string{}
	for _, match := range digestField.FindAllStringSubmatch(message, -1) {
		name, quotedValue, bareValue := match[1], match[2], match[3]
		// At least one of the two values is empty.
		fields[name] = escapedChar.ReplaceAllString(quotedValue, "$1") + bareValue
	}
	return fields
}

func quoted(text string) string { return `"` + quoter.Replace(text) + `"` }
