/** What a user gets who installs the tarball. */
import { packed, testInstallation } from './installed-package.js';

testInstallation('the packed tarball', packed);
