import js from '@eslint/js';
import globals from 'globals';

const WEB_UI = 'takhin-daemon/admin/src/main/resources/**';

export default [
  js.configs.recommended,
  { rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { ignores: [WEB_UI], languageOptions: { globals: globals.node } },
  {
    files: [`${WEB_UI}/*.js`],
    languageOptions: { globals: { ...globals.browser, preact: 'readonly', preactHooks: 'readonly', uPlot: 'readonly' } },
  },
];
