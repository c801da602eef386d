package kerberos

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
)

// A Config holds the krb5.conf settings that are needed to log in.
type Config struct {
	fileNames string         // the list of files, for messages
	krb5      *config.Config // the settings that are kept in gokrb5's form

	defaultCache  string                 // default_ccache_name
	defaultKeytab string                 // default_keytab_name
	capaths       map[realmPair][]string // the realms that lie between a client's and a service's

	lastRoutes sync.Map // maps a realm to the route on which one of its KDCs last responded
}

type realmPair struct{ client, service string }

// aesKeyTypes are the session key types to request. gokrb5 can't read GSSAPI tokens for others.
var aesKeyTypes = []int32{
	etypeID.AES256_CTS_HMAC_SHA1_96,
	etypeID.AES128_CTS_HMAC_SHA1_96,
	etypeID.AES256_CTS_HMAC_SHA384_192,
	etypeID.AES128_CTS_HMAC_SHA256_128,
}

// ReadConfig reads the Kerberos configuration from files, a path list in the format of KRB5_CONFIG.
// If files is empty, it reads the system's default file if that exists. It doesn't use gokrb5's
// parser, which ignores includes and fails on common settings.
func ReadConfig(files string) (*Config, error) {
	c := &Config{fileNames: files, krb5: config.New(), capaths: map[realmPair][]string{}}
	c.krb5.LibDefaults.DNSLookupKDC = true
	c.krb5.LibDefaults.DefaultTGSEnctypeIDs = aesKeyTypes
	if files == "" {
		c.fileNames = systemConfig()
	}

	r := configReader{Config: c, seenFiles: map[string]bool{}, seenSettings: map[sectionKey]bool{}}
	for _, name := range filepath.SplitList(c.fileNames) {
		// A missing file is an error only if it is the one file that the caller has named.
		optional := name != files
		if _, err := os.Stat(name); optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := r.readFile(name); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func systemConfig() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.Getenv("ProgramData"), "MIT", "Kerberos5", "krb5.ini")
	}
	return "/etc/krb5.conf"
}

// SetRealm overrides the default realm and replaces that realm's list of KDCs.
func (c *Config) SetRealm(realm string, kdcs []string) {
	c.krb5.LibDefaults.DefaultRealm = realm
	c.ensureRealm(realm).KDC = nil
	for _, kdc := range kdcs {
		c.addKDC(realm, kdc)
	}
}

// DefaultRealm returns the default realm, or "" if none is configured.
func (c *Config) DefaultRealm() string { return c.krb5.LibDefaults.DefaultRealm }

// ensureRealm returns a realm's settings, adding an empty entry if there is none.
func (c *Config) ensureRealm(name string) *config.Realm {
	i := slices.IndexFunc(c.krb5.Realms, func(r config.Realm) bool { return r.Realm == name })
	if i < 0 {
		i = len(c.krb5.Realms)
		c.krb5.Realms = append(c.krb5.Realms, config.Realm{Realm: name})
	}
	return &c.krb5.Realms[i]
}

// addKDC appends a KDC to a realm's list. The address may lack a port, and may start with a network
// as Heimdal allows.
func (c *Config) addKDC(realm, address string) {
	const defaultPort = "88"
	address = strings.TrimPrefix(address, "tcp/")
	address = strings.TrimPrefix(address, "udp/")
	if _, _, err := net.SplitHostPort(address); err != nil {
		address = net.JoinHostPort(strings.Trim(address, "[]"), defaultPort)
	}

	r := c.ensureRealm(realm)
	r.KDC = append(r.KDC, address)
}
