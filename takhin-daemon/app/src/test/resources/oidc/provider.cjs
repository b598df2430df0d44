// A certified OpenID provider with its built-in login form, which accepts any user. All users are in the group shop.
// node provider.cjs PORT REDIRECT_URI SECRET
const { generateKeyPairSync } = require('node:crypto');
const [port, redirectUri, secret] = process.argv.slice(2);
const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });

import(require.resolve('oidc-provider')).then(({ default: Provider }) => {
  const provider = new Provider('http://127.0.0.1:' + port, {
    jwks: { keys: [key] },
    clients: [
      { client_id: 'app', client_secret: secret, grant_types: ['client_credentials'], response_types: [], redirect_uris: [] },
      { client_id: 'takhin-ui', token_endpoint_auth_method: 'none', redirect_uris: [redirectUri] },
    ],
    pkce: { required: () => true },
    extraTokenClaims: (_, token) => (token.accountId ? { groups: ['shop'] } : {}),
    features: {
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => 'urn:takhin',
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ audience: 'takhin', scope: '', accessTokenFormat: 'jwt' }),
      },
    },
  });
  // Its forms would load a font from the internet.
  provider.use(async (context, next) => {
    await next();
    if (typeof context.body === 'string') context.body = context.body.replace(/@import url.*/, '');
  });
  provider.listen(port, '127.0.0.1', () => console.log('listening'));
});
