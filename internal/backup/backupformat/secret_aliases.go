package backupformat

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// KeyRegion is the key of a store's Secret with the region that applies if the store sets none.
const KeyRegion = "AWS_REGION"

// KeyAliases maps the names of the AWS SDK's variables, which bucket provisioners write into a Secret, to the keys that they stand for.
var KeyAliases = map[string]string{
	"AWS_ACCESS_KEY_ID": "access-key-id", "AWS_SECRET_ACCESS_KEY": "secret-access-key", "AWS_SESSION_TOKEN": "session-token",
	"AWS_ENDPOINT_URL": "endpoint", "AWS_ENDPOINT_URL_S3": "endpoint", "AWS_DEFAULT_REGION": KeyRegion,
}

// ResolveAliases returns a copy of a Secret's data that also has the value of each alias under the key that it stands for.
// It returns an error if two names of one key have different values, because either may be the outdated one.
func ResolveAliases(data map[string][]byte) (map[string][]byte, error) {
	resolved, source := maps.Clone(data), map[string]string{}
	for _, alias := range slices.Sorted(maps.Keys(KeyAliases)) {
		key, value := KeyAliases[alias], bytes.TrimSpace(data[alias])
		switch other := bytes.TrimSpace(resolved[key]); {
		case len(value) == 0:
		case len(other) == 0:
			resolved[key], source[key] = value, alias
		case !bytes.Equal(value, other):
			return nil, fmt.Errorf("the keys %s and %s have different values", cmp.Or(source[key], key), alias)
		}
	}
	return resolved, nil
}
